// Sends an outbox entry to an external provider, such as a payment provider, with retries.
#pragma once

#include <optional>

#include "protocols/parts/services/desk.h"
#include "protocols/parts/services/packed_store.h"
#include "protocols/parts/services/rules.h"
#include "sim/world/env.h"

namespace seedbed::services {

struct Outside {
  NodeId who{};
  const Rules& rules;
};

// Blocks until the provider has executed or refused the outbox entry `post`, and returns its
// answer. Returns nothing if a compensation has removed the entry meanwhile.
std::optional<Answer> ask_outside(Env& env, const Outside& outside, const PackedStore& store,
                                  uint64_t post);

}  // namespace seedbed::services
