// The names and values that programs record, as text for traces and for reports.
#pragma once

#include <string>
#include <string_view>

#include "sim/programs/records/json.h"

namespace seedbed::programs {

// A value as histories store it. Null is empty, and a string stands without quotes unless it would
// then read as other JSON. value_from() is the inverse.
std::string text_of(const Json& value);
Json value_from(std::string_view text);

// `text` on one line, without control characters, and cut after `max_bytes`.
std::string one_line(std::string_view text, size_t max_bytes);
// A name that a program has chosen, as checks and probes carry it.
std::string clean_name(std::string_view name);
// For a report: "job=7 workers=["c2","c3"]" for an object, and JSON for other values. Empty for
// null.
std::string in_words(const Json& value);

}  // namespace seedbed::programs
