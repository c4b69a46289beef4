// The text that a variable gets from a YAML value without quotes.
#pragma once

#include <string>

namespace seedbed::compose_file {

// Docker prints a number, a boolean or a date anew: 1.10 becomes 1.1, and 010 becomes 8.
std::string reprinted(const std::string& text);

}  // namespace seedbed::compose_file
