// What a report says of a program's stderr.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace seedbed {

// The lines of `text` that are not blank, without their indentation.
std::vector<std::string> lines_without_indentation(const std::string& text);

// The lines of `errors` that say most about a failure, separated by newlines. They keep their
// indentation.
std::string stderr_summary(const std::string& errors);

// "; its LABEL: first line | ... | last line", to append to the message of a failure. Empty if
// `lines` is.
std::string quoted_output(std::string_view label, std::string_view lines);

}  // namespace seedbed
