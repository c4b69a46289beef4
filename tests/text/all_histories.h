// Every causal history of a few edits: who typed or erased what, having seen which of the others'
// edits. Each is visited once, whatever order its concurrent edits are told in.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "protocols/parts/text/definition.h"
#include "protocols/parts/text/text.h"

namespace seedbed::text {

// What the edits told others, in the order of the definition.
struct History {
  Definition definition;
  std::vector<Change> changes;
};

struct Scope {
  int replicas = 3;
  int edits = 4;
  Rules rules;
};

// Returns how many there are, of one edit up to `edits`. `judge` says whether to go on.
uint64_t visit_histories(const Scope& scope, const std::function<bool(const History&)>& judge);

// Each edit types another letter. They take one to four bytes.
std::string letters(const std::vector<int>& edits);

}  // namespace seedbed::text
