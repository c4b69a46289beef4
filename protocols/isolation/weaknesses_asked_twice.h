// Operations that a client retried, and that a store without validation
// executed twice. The history shows only one of the two transactions, so its
// reads need not be consistent with the writes of both.
#pragma once

#include <memory>

#include "sim/check/checker.h"
#include "sim/check/excused.h"

namespace seedbed::isolation {

// `inner` checks read committed. A violation is excused if the history satisfies that
// level without the reads of duplicated operations, and one of those came before the
// violation and touched its keys. An append to a list is a read-modify-write.
std::unique_ptr<Checker> make_asked_twice_excused(Excuse excuse, bool of_lists,
                                                  std::unique_ptr<Checker> inner);

}  // namespace seedbed::isolation
