// Shrinks a history with no valid order to a few transactions that still have none.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/check/isolation/isolation_level.h"
#include "sim/history/history.h"

namespace seedbed {

// Removes transactions while the rest still violates `level`, which must be kPrefix or stronger. A
// read is retained only with all its possible writers, so a valid order of the whole history would
// also be valid for the part. Entries keep their ids. Starts from `guilty` if those transactions
// alone have no valid order.
History smallest_part(const History& history, const LevelInfo& level,
                      const std::vector<uint32_t>& guilty, uint64_t max_steps);

// As above, but in a long history it first tries the transactions that began at about the same time
// as one of `suspects`.
History smallest_part(const History& history, const LevelInfo& level,
                      const std::vector<uint32_t>& guilty, const std::vector<uint32_t>& suspects,
                      uint64_t max_steps);

}  // namespace seedbed
