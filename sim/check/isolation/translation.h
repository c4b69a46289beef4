// Operations on objects as transactions: each is one of its own, so that isolation levels can be
// asked of histories that have none.
//
//   const std::optional<History> history = as_transactions(operations);
//   if (history) judge_isolation(*history);
//
//   read, get          [read x 5]
//   write, put         [write x 5]
//   cas 5 to 6         [read x 5] [write x 6]
//   delete             [write x nil]
//   add to a set       [write e added]            each element is a register of its own
//   remove             [write e nil]
//   read of a set      [read e added] [read f nothing] ...    of all elements ever named
//   append to a list   [append x 5]
//
// What cannot be said so becomes a step that no level understands, and is counted as left out
// (IsolationVerdict::left_out): a cas that found another value than it expected, a cas of unknown
// outcome whose value was found, and whatever is done to a key to which texts are appended.
//
// Objects may come back to what they held at first: see written_again.h. That concerns
// transactions, too, so these are translated as well where they need it.
#pragma once

#include <optional>

#include "sim/history/history.h"

namespace seedbed {

// A read of a set takes a step for each element of it that was ever named.
inline constexpr size_t kMostTranslatedSteps = 2'000'000;

// Of registers, keys with values, sets and lists, by the convention of the history. Ids, times and
// clients stay. nullopt: it speaks of something else, needs no translation, or would have more
// steps than that.
std::optional<History> as_transactions(const History& operations,
                                       size_t most_steps = kMostTranslatedSteps);

}  // namespace seedbed
