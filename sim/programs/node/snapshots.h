// Connects a Brancher to the supervisor's snapshots (sim/os/supervisor/snapshot/snapshot.h).
#pragma once

#include "sim/programs/supervision.pb.h"
#include "sim/run/protocol.h"

namespace seedbed::programs {

// Fills in the ProgramControl of a run, all of whose programs must run under the supervisor.
// `shows_logs` is as in NodeOptions.
void offer_snapshots(const Setup& setup, const maelstrom::wire::Supervision& settings,
                     bool shows_logs);

}  // namespace seedbed::programs
