// Long values in messages. in_quotes() shows the two ends of a long value, so two values that
// differ only in the middle look alike. These functions show the part in which they differ.
//
//   in_quotes_beside(stale, fresh);       // "...-aisle-7-shelf-0001-bin-4..." (200 bytes)
//   message += hidden_difference(suspect, entries);
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "sim/history/history.h"

namespace seedbed {

// As in_quotes(value). If that is also how `other` looks although the two differ, returns the part
// of `value` around the first difference instead.
std::string in_quotes_beside(std::string_view value, std::string_view other);

// Looks for a value of `suspect` and a different value of `entries` that in_quotes() shows alike,
// or else for long ones that begin alike and then diverge. Returns a clause that begins with "; "
// and shows both around their first difference, or an empty string if there is no such pair.
std::string hidden_difference(const Entry& suspect, std::span<const Entry* const> entries);

}  // namespace seedbed
