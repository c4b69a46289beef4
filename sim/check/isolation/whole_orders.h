// Isolation levels of operations by a model of their object: each operation is a transaction, and
// an order of whole operations explains what they found, or there is none.
//
//   const WholeOrders orders = judge_whole_orders(history, counter_model(), info_of(level));
//   orders.status;                  // LevelStatus::kBroken
//   orders.why;                     // "no order of these 3 operations explains them: ..."
//
// Which orders count depends on the level: all, those that keep each client's own (sequential
// consistency), or those that keep time (linearizability). Where one explains everything, all
// levels are kept that know no more of time. Where there is none, the history is not serializable.
//
// Snapshot isolation is no weaker here, if each operation reads one object, or changes it, or both
// (has_single_writes()). Let all commit with snapshots. Give who only reads the place of its
// snapshot, and who writes that of its commit: what it read, it writes as well, or it reads
// nothing; and nobody else has written that between its snapshot and its commit. So each finds in
// that order what it had found.
//
// Below that, updates may be lost, and what a counter or an account then holds is known only within
// bounds:
//   a counter   holds the sum of some additions, whatever the level: not less than all negative
//               ones make, nor more than all positive ones, and a multiple of what divides them all
//   accounts    hold together what they always held, if nobody can have lost a transfer: if of any
//               two that touch one account, one came after the other in an order that the level
//               keeps
#pragma once

#include <cstdint>
#include <string>

#include "sim/check/isolation/isolation.h"
#include "sim/check/model/model.h"

namespace seedbed {

struct WholeOrders {
  LevelStatus status = LevelStatus::kUndecided;
  std::string why;         // a sentence, unless the level is kept
  uint64_t evaluated = 0;  // operations that happened
};

// A pure function.
WholeOrders judge_whole_orders(const History& history, const Model& model, const LevelInfo& level,
                               uint64_t max_steps = 4'000'000);

}  // namespace seedbed
