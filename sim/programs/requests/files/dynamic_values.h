// Fixed values for the variables that an editor or a shell would draw anew at each use.
//
//   dynamic_value("$randomInt 1 10", place)   // always the same digit for this place
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace seedbed::examples::files {

// `call` is the text between the braces. Nothing if it names no such variable. Other numbers for
// `place` give other values.
std::optional<std::string> dynamic_value(std::string_view call, uint64_t place);

}  // namespace seedbed::examples::files
