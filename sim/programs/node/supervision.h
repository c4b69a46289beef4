// The options and probes of the supervisor, for the protocols whose nodes are programs.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/os/process/host/closed_environment.h"
#include "sim/os/supervisor/guest.h"
#include "sim/os/supervisor/run_state.h"
#include "sim/programs/supervision.pb.h"
#include "sim/run/protocol.h"

namespace seedbed::programs {

using Supervision = maelstrom::wire::Supervision;

// Processes never start at the same instant, and many seed their random numbers from the clock.
inline constexpr Duration kMaxStartDelay = 50ms;

inline constexpr const char* kNoSupervisor =
    "The supervisor cannot run here. It needs x86-64 Linux and permission to trace its own "
    "children: give a container --cap-add SYS_PTRACE --security-opt seccomp=unconfined, set "
    "kernel.yama.ptrace_scope to 0 or 1, and do not run Seedbed under strace -f.";

Supervision default_supervision();
// The first mistake in `settings`, which a scenario has in `options.supervision`.
std::optional<Objection> objection_to_supervision(const Supervision& settings,
                                                  const run::Scenario& data);
// The probes that report the supervisor's limitations. Their names begin with `protocol`.
std::vector<ProbeSpec> supervision_probes(const std::string& protocol);

// Null if the programs inherit their environment. `setup` may be null.
std::shared_ptr<const ClosedEnvironment> closed_environment_of(const Supervision& settings,
                                                               const Setup* setup);

// Completes `options`, which have a command, limits and a name, for a new incarnation of the Env's
// node. Throws ChildFailure if the command's directory does not exist.
guest::GuestOptions guest_options(Env& env, const Supervision& settings, const Setup* setup,
                                  guest::RunState& run, guest::GuestOptions options);

// What the programs of the run share. Its results become those of the run.
std::shared_ptr<guest::RunState> run_state_of(const Setup& setup);

}  // namespace seedbed::programs
