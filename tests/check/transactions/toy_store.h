// ToyStore: a store of transactions that keeps one isolation level and, as a rule, no stronger one.
// It makes histories of any length in which that is known.
//
//   const History history = toy_history({.strength = Strength::kSnapshot, .transactions = 1000});
#pragma once

#include <cstdint>

#include "sim/check/isolation/isolation_level.h"
#include "sim/history/history.h"

namespace seedbed {

struct ToyStore {
  Strength strength = Strength::kSerializable;
  bool lists = true;
  uint32_t transactions = 100;
  uint32_t clients = 10;
  uint32_t keys = 10;
  uint32_t steps = 4;            // of each transaction, at most
  uint32_t appends_per_key = 0;  // then another key takes its place; 0: never
  uint32_t values = 0;           // if there are so few, several transactions write the same
  uint32_t unknown_per_mille = 10;
  uint64_t seed = 1;
};

// Strengths between kReadCommitted and kCausal only of registers.
History toy_history(const ToyStore& store);

}  // namespace seedbed
