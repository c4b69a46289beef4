// The gate between Seedbed's memory, which has real values, and the protobuf texts that it stores.
// The functions change each quoted text, so they need to know no schema.
//
//   concealed_fields(to_text(scenario))   // command: "app --key @secret:API_KEY@"
//   parse_scenario(resolved_fields(stored), ...)
//
// OutputFile, the store and stdio mask whatever else reaches them. See docs/reference/secrets.md.
#pragma once

#include <string>
#include <string_view>

namespace seedbed {

// The form in which a scenario or a script is stored: private values become references.
std::string concealed_fields(std::string_view text);
// The inverse, as far as this process knows the values. A program's variables keep their references
// until it starts.
std::string resolved_fields(std::string_view text);
// For texts that quote programs: also masks the pieces and encodings of secrets.
std::string masked_fields(std::string_view text);
// For a scenario that is checked, but not run: private values become made-up ones.
std::string disguised_fields(std::string_view text);

}  // namespace seedbed
