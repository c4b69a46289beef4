// Whole numbers that are written as reals. Data frames and some JSON writers print 3 as 3.0, and
// large numbers as 1.5e+18.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "sim/history/formats/datum.h"

namespace seedbed {

// The exact value of a decimal number with a fraction, an exponent or both. Returns nullopt if
// `text` is no such number, or if its value is not whole or does not fit into 64 bits.
std::optional<int64_t> whole_number(std::string_view text);

// The same for an integer or a real of any notation.
std::optional<int64_t> whole_number(const Datum& datum);

}  // namespace seedbed
