// The options for stalls in `options.supervision`, and the plan that a seed draws from them.
#pragma once

#include <functional>
#include <optional>

#include "sim/core/choice.h"
#include "sim/os/supervisor/stalls/stall_plan.h"
#include "sim/programs/supervision.pb.h"
#include "sim/run/protocol.h"

namespace seedbed::programs {

std::optional<Objection> objection_to_stalls(const maelstrom::wire::Supervision& settings,
                                             const run::Scenario& data);

// The same for all nodes and branches of a run.
guest::StallPlan draw_stall_plan(Choices& choices, const maelstrom::wire::Supervision& settings);

// `plan` as it applies to the command of `exec`, which may run several tests together.
guest::StallPlan plan_for_tests(guest::StallPlan plan, const Setup& setup);

// `settings` as they apply to `node`: without stalls if its role has opted out.
maelstrom::wire::Supervision stall_settings_of(NodeId node, const run::Scenario& data,
                                               maelstrom::wire::Supervision settings);

// True if the threads of `node` stall only where the run's ThreadHold says.
bool has_thread_hold(const Setup& setup, NodeId node);

// Tells whether threads may stall now: after the set-up, and from `begin` until the faults end.
// `begin` counts from the origin, like the times of faults.
std::function<bool()> time_for_stalls(Scheduler& scheduler, const Setup& setup,
                                      Duration begin = {});
// The `begin` of a scenario of servers.
Duration begin_of_stalls(const run::Scenario& data);

}  // namespace seedbed::programs
