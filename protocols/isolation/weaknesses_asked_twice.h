// Operations that a client has asked for twice, and that a store which compares nothing has carried
// out twice: as two transactions, of which the history shows one. What that one has read and what
// both have written, need not fit to each other.
#pragma once

#include <memory>

#include "sim/check/checker.h"
#include "sim/check/excused.h"

namespace seedbed::isolation {

// `inner` judges transactions by read committed. It is excused if they keep that, once nothing is
// concluded from what such an operation has read, and if one of them came before the violation and
// touched its keys. Lists are read and written anew.
std::unique_ptr<Checker> make_asked_twice_excused(Excuse excuse, bool of_lists,
                                                  std::unique_ptr<Checker> inner);

}  // namespace seedbed::isolation
