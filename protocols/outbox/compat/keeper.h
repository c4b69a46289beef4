// The durable state machine of each component: a state of states.h with its log
// (protocols/parts/services/compat/keeper.h).
//
//   Keeper<QueueState> keeper(env, kQueue, 64, kProbes);
#pragma once

#include "protocols/parts/services/compat/keeper.h"

namespace seedbed::outbox {

using services::Keeper;

inline constexpr services::KeeperProbes kProbes{.recovered = "outbox.recovered",
                                                .refused = "outbox.refused_to_start"};

}  // namespace seedbed::outbox
