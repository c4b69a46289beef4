// The location of a scenario field in its file, for error messages.
//
//   place_of_field(text, "my.textproto", "faults.dose[1].slots")   // "my.textproto:7:12"
#pragma once

#include <string>
#include <string_view>

namespace seedbed {

// Returns the location of `field` or, if it is absent, of the nearest enclosing message, or else
// the start of the file. `text` must parse as a scenario.
std::string place_of_field(std::string_view text, std::string_view place, std::string_view field);

}  // namespace seedbed
