// Lists of a store that appends by reading a list and writing it anew.
//
//   judge_isolation(lists_as_registers(history))
//
// Where updates can be lost, so can elements, and then two reads of a list need not fit to each
// other. But what a read found was written by whoever appended its last element, who had found what
// stands before that. So the history is one of registers, each of whose values is known by its last
// element.
#pragma once

#include "sim/history/history.h"

namespace seedbed {

// Entries keep their places, and registers what they are.
History lists_as_registers(const History& history);

}  // namespace seedbed
