// What was due in place of an answer that breaks linearizability, in the terms of its model: a sum
// for a counter, the missing or surplus items for a set or a list, and otherwise a value.
//
//   due_answer(key, suspect).expected   // "13 to 16"
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "sim/check/linear/key.h"
#include "sim/check/model/wide_number.h"

namespace seedbed {

struct DueAnswer {
  std::string expected;  // empty if no legal answer was found
  // A whole proof, to follow "but": "the writes add up to 18". Empty if there is no simple one.
  std::string objection = {};
  std::vector<size_t> cited = {};  // the operations behind `objection`, as positions in the key
};

// `suspect` is the position of the operation whose return ends the failing prefix.
DueAnswer due_answer(LinearKey& key, size_t suspect);

// What the writes of a counter add up to, for one read.
struct CounterSum {
  WideNumber found = 0;
  WideNumber certain = 0;          // the initial value, and the writes that precede the read
  std::vector<const Entry*> sure;  // those writes
  std::vector<const Entry*> open;  // the writes that overlap the read or have an unknown outcome

  WideNumber least() const;
  WideNumber most() const;
};

// `entries` are those of the read's counter. Returns nothing unless `read` has returned a number.
std::optional<CounterSum> counter_sum(std::span<const Entry* const> entries, const Entry& read,
                                      WideNumber initial);

// What a write adds to its counter.
WideNumber amount_added(const Entry& write);

}  // namespace seedbed
