// A few transactions of a history that no order explains, where the whole has none.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/check/isolation/isolation_level.h"
#include "sim/history/history.h"

namespace seedbed {

// Leaves out transactions for as long as those that are left have no order that keeps the level,
// which must be kPrefix or stronger. Reads stay if all who can have written what they found do: so
// whatever explained the whole would explain the part. The entries keep their ids. Begins with the
// guilty ones, if these have no order by themselves.
History smallest_part(const History& history, const LevelInfo& level,
                      const std::vector<uint32_t>& guilty, uint64_t max_steps);

// As above, but in a long history it first tries the transactions that began at about the same time
// as one of `suspects`.
History smallest_part(const History& history, const LevelInfo& level,
                      const std::vector<uint32_t>& guilty, const std::vector<uint32_t>& suspects,
                      uint64_t max_steps);

}  // namespace seedbed
