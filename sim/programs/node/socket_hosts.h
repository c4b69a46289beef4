// The simulated processes of the nodes. Each owns a Machine, so a crash kills all programs of its
// node, and a restart starts the role's command again.
#pragma once

#include <memory>

#include "sim/programs/node/shared_run.h"
#include "sim/run/protocol.h"

namespace seedbed::programs {

class Machine;

enum class Version { kEarlier, kPresent };

// Sets the node up, runs the role's command, and decides what its exit means. `on_start` is
// called in each incarnation, once the command has started, or at once on a spare.
std::unique_ptr<Process> make_server_host(Env& env, const Setup& setup,
                                          std::shared_ptr<SharedRun> run, Version version,
                                          void (*on_start)(Machine&));
// Runs the role's command after the set-up phase, and gives it the turns that it asks for.
std::unique_ptr<Process> make_client_host(Env& env, const Setup& setup,
                                          std::shared_ptr<SharedRun> run, const ClientTask& task);

}  // namespace seedbed::programs
