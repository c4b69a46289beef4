// Enumerates every causal history of a few insertions and deletions. Each
// history is visited once, regardless of the order of its concurrent edits.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "protocols/parts/text/text.h"
#include "tests/systems/text/definition/definition.h"

namespace seedbed::text {

// The changes that the edits sent, in the order of the definition.
struct History {
  Definition definition;
  std::vector<Change> changes;
};

struct Scope {
  int replicas = 3;
  int edits = 4;
  Rules rules;
};

// Returns the number of histories visited, of 1 to `edits` edits. Stops if `judge` returns false.
uint64_t visit_histories(const Scope& scope, const std::function<bool(const History&)>& judge);

// Each edit types another letter. They take one to four bytes.
std::string letters(const std::vector<int>& edits);

}  // namespace seedbed::text
