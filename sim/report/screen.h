// How much of a screen a part of a report takes.
#pragma once

#include <cstddef>
#include <string>

namespace seedbed {

// In lines. A line that is too wide counts as the terminal shows it, and colours take no room.
size_t height_of(const std::string& text);

}  // namespace seedbed
