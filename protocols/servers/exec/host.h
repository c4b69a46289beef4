// The node of `seedbed exec`: it runs one command, and ends the run when the command's first
// process exits, when no thread can run again, or at the time limit. sim/run/roles/exec_names.h
// lists its events.
#pragma once

#include <memory>
#include <optional>

#include "sim/programs/node/shared_run.h"
#include "sim/run/branch/command_start.h"
#include "sim/run/protocol.h"

namespace seedbed::servers {

// True if the scenario has `options.exec`.
bool is_exec(const Setup& setup);
std::optional<Objection> objection_to_exec(const Setup& setup);

std::unique_ptr<Process> make_exec_host(Env& env, const Setup& setup,
                                        std::shared_ptr<programs::SharedRun> run,
                                        std::shared_ptr<CommandStart> start);

}  // namespace seedbed::servers
