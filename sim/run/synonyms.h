// Words that people type for a command, an option or a field that Seedbed calls otherwise.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace seedbed {

// The one of `names` that means the same as `word`; empty if there is none. Options have their
// dashes in both.
std::string synonym_among(std::string_view word, const std::vector<std::string>& names);

}  // namespace seedbed
