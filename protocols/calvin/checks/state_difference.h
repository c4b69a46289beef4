// Derives the keys in which a server's state is wrong from the state's digest alone.
//
//   const std::vector<Values> writes = {{{"x", "1"}}, {{"x", "2"}}};
//   find_difference(writes, 2, hash_of(Data{{"x", "1"}}));    // x is "1", and should be "2"
//
// A digest is a sum over the entries of a state (core/store.h), so each possible error adds a known
// amount to it. The search tries the state after any prefix of the writes, and any one or two of
// these errors: a transaction's writes are lost, a later transaction's writes are included, a key
// is absent, or a key has a value that it has at another time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>

#include "protocols/calvin/core/types.h"

namespace seedbed::calvin {

// Both maps have the same keys: those whose values differ.
struct StateDifference {
  Values actual;
  Values expected;

  bool operator==(const StateDifference&) const = default;
};

// `writes` has each transaction's writes to one partition, in order. The expected state is the
// result of the first `applied` of them. Returns how the state with that `digest` differs from it,
// or nothing if it does not differ or the search finds no such state.
std::optional<StateDifference> find_difference(std::span<const Values> writes, size_t applied,
                                               uint64_t digest);

}  // namespace seedbed::calvin
