// Checks isolation levels against a sequential model. Each operation is one transaction, and the
// check searches for a serial order that explains all results.
//
//   const WholeOrders orders = judge_whole_orders(history, counter_model(), info_of(level));
//   orders.status;                  // LevelStatus::kBroken
//   orders.why;                     // "no order of these 3 operations explains them: ..."
//
// The level determines the admissible orders: any order, those that respect session order
// (sequential consistency), or those that respect real time (linearizability). A valid order
// satisfies every level with no stricter ordering requirement. Without one, the history is not
// serializable.
//
// Snapshot isolation equals serializability if each operation reads or updates a single object
// (has_single_writes()). Proof: serialize read-only operations at their snapshots and writers at
// their commits. A writer reads only what it also writes, and no other write to that object commits
// between its snapshot and its commit. So every operation returns the same result in that order.
//
// Weaker levels allow lost updates, so only bounds can be checked:
// - A counter holds the sum of some additions at every level: at least the sum of the negative
//   ones, at most the sum of the positive ones, and a multiple of their greatest common divisor.
// - Accounts keep a constant total if no transfer can be lost, that is, if any two transfers on one
//   account are ordered in a way that the level respects.
#pragma once

#include <cstdint>
#include <string>

#include "sim/check/isolation/isolation.h"
#include "sim/check/model/model.h"

namespace seedbed {

struct WholeOrders {
  LevelStatus status = LevelStatus::kUndecided;
  std::string why;         // the reason, unless the level is satisfied
  uint64_t evaluated = 0;  // operations that happened
};

// A pure function.
WholeOrders judge_whole_orders(const History& history, const Model& model, const LevelInfo& level,
                               uint64_t max_steps = 4'000'000);

}  // namespace seedbed
