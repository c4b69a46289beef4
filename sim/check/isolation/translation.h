// Translates each operation into a transaction of its own, so that isolation levels can be checked
// on histories without transactions.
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
// An untranslatable operation becomes a step that the checker ignores and counts in
// IsolationVerdict::left_out: a cas that found an unexpected value, a cas of unknown outcome whose
// value was read, and any operation on a key to which strings are appended.
//
// An object may be written with its initial value (written_again.h). Histories of transactions are
// also translated if that occurs.
#pragma once

#include <optional>

#include "sim/history/history.h"

namespace seedbed {

// A read of a set takes a step for each element of it that was ever named.
inline constexpr size_t kMostTranslatedSteps = 2'000'000;

// Translates operations on registers, key-value maps, sets and lists by the history's convention,
// preserving ids, times and clients. Returns nullopt for other objects, if no translation is
// needed, or if the result would exceed `most_steps`.
std::optional<History> as_transactions(const History& operations,
                                       size_t most_steps = kMostTranslatedSteps);

}  // namespace seedbed
