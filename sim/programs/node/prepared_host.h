// The set-up of a node whose program speaks over stdin and stdout.
#pragma once

#include <memory>

#include "sim/programs/node/node_options.h"
#include "sim/run/protocol.h"
#include "sim/world/process.h"

namespace seedbed::programs {

// A process that writes the files of its role and runs its set-up commands, waits until all nodes
// have done so, and then becomes the process that `make` returns. `setup` must outlive it.
std::unique_ptr<Process> make_prepared_host(Env& env, const Setup& setup,
                                            const NodeOptions& options, ProcessFactory make);

}  // namespace seedbed::programs
