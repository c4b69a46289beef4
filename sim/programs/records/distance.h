// The distance of a program's near miss, as explorers compare it (Asides::on_near_miss).
#pragma once

#include <cstdint>
#include <optional>

#include "sim/programs/records/json.h"

namespace seedbed::programs {

// The value of a JSON number, also of an integer beyond 64 bits. Nothing for any other value.
// 64-bit integers are exact, so two large ones keep their small difference.
std::optional<long double> number_in(const Json& value);

// Maps `gap` to an unsigned number of the same order. Gaps that differ as doubles get different
// distances, whether they are tiny, huge or negative. Only the order of the results has a meaning.
uint64_t distance_of(long double gap);

}  // namespace seedbed::programs
