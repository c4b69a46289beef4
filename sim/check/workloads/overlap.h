// Overlap: the excuse of stores that do not keep operations apart. What clients see may be wrong
// there, but only where two operations ran at the same time and touched the same thing. A store
// that loses anything else has a bug, also if it promises nothing.
//
//   make_overlap_excused("ISO-W1", "nothing keeps transactions apart", std::move(conservation));
#pragma once

#include <memory>
#include <string>

#include "sim/check/checker.h"

namespace seedbed {

// `inner` judges histories. Each of its violations needs two overlapping operations that began
// before it and share one of its Contrast::keys. At least one of them writes, and both do if the
// other reads everything at one moment. A violation without keys is about all data, as in a shop
// (sim/history/orders.h), where an error in one row spreads to others.
std::unique_ptr<Checker> make_overlap_excused(std::string weakness, std::string because,
                                              std::unique_ptr<Checker> inner);

}  // namespace seedbed
