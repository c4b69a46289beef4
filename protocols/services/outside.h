// How a service asks somebody outside, such as a payment provider, for what stands in its outbox.
#pragma once

#include <optional>

#include "protocols/services/desk.h"
#include "protocols/services/packed_store.h"
#include "protocols/services/rules.h"
#include "protocols/services/store.h"
#include "sim/world/env.h"

namespace seedbed::services {

struct Outside {
  NodeId who{};
  const Rules& rules;
};

// Blocks until he has done or refused what the post asks for. Nothing if the post has left the
// outbox meanwhile, as it was taken back.
std::optional<Answer> ask_outside(Env& env, const Outside& outside, const Store& store,
                                  uint64_t post);
std::optional<Answer> ask_outside(Env& env, const Outside& outside, const PackedStore& store,
                                  uint64_t post);

}  // namespace seedbed::services
