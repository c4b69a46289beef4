// Proposed orders: a system that orders its operations, as a replicated log does, can tell the
// checker that order. Verifying an order is cheap, while finding one may take longer than any
// budget when many clients use one key.
//
//   const auto position = [&](const Entry& entry) { return index_in_the_log(entry.id); };
//   if (!verify_proposed_order(history, key_value_model(), position)) search(history);
//
// The proposal is not trusted. Each operation must be legal in the model at its place, and must not
// follow one that was invoked after it had returned. So an order that holds proves the history
// linearizable, and one that does not hold proves nothing.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>

#include "sim/check/model/model.h"
#include "sim/history/history.h"

namespace seedbed {

// Where an operation took effect; nothing if it did not. It is not asked about pure operations,
// such as reads: each of those is placed at the first point where it is legal.
using ProposedPosition = std::function<std::optional<uint64_t>(const Entry& entry)>;

// Returns the number of ok operations if the proposal explains all of `history`, and nothing
// otherwise.
std::optional<uint64_t> verify_proposed_order(const History& history, const Model& model,
                                              const ProposedPosition& position);

}  // namespace seedbed
