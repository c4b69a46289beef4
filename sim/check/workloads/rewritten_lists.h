// Checks the lists of a store that appends by read-modify-write.
//
//   judge_isolation(lists_as_registers(history))
//
// A lost update loses elements, so two reads of a list need not be prefixes of each other. But each
// list value was written by the transaction that appended its last element, after reading the
// preceding ones. The list is therefore a register whose values are identified by their last
// element.
#pragma once

#include "sim/history/history.h"

namespace seedbed {

// Preserves the indices of entries, and leaves register steps unchanged.
History lists_as_registers(const History& history);

}  // namespace seedbed
