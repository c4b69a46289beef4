// ToyStore: a transactional store that provides one isolation level and usually
// no stronger one. It generates histories of any length whose level is known.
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
  uint32_t values = 0;           // limits distinct values, so that writes repeat them
  uint32_t unknown_per_mille = 10;
  uint64_t seed = 1;
};

// Strengths between kReadCommitted and kCausal are supported only for registers.
History toy_history(const ToyStore& store);

}  // namespace seedbed
