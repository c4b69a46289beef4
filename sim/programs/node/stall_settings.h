// The options for stalls in `options.supervision`, and the plan that a seed draws from them.
#pragma once

#include <functional>
#include <optional>

#include "sim/core/choice.h"
#include "sim/guest/stalls/stall_plan.h"
#include "sim/programs/supervision.pb.h"
#include "sim/run/protocol.h"

namespace seedbed::programs {

std::optional<Objection> objection_to_stalls(const maelstrom::wire::Supervision& settings);

// The same for all nodes and branches of a run.
guest::StallPlan draw_stall_plan(Choices& choices, const maelstrom::wire::Supervision& settings);

// Tells whether threads may stall now: from the end of the set-up until the faults end.
std::function<bool()> time_for_stalls(Scheduler& scheduler, const Setup& setup);

}  // namespace seedbed::programs
