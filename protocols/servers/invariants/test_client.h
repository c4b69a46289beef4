// options.test_role: a client that runs an ordinary test command in each of its turns.
#pragma once

#include <memory>
#include <optional>

#include "sim/programs/node/shared_run.h"
#include "sim/run/protocol.h"

namespace seedbed::servers {

std::unique_ptr<Process> make_test_client(Env& env, const Setup& setup,
                                          std::shared_ptr<programs::SharedRun> run,
                                          const ClientTask& task);

// Tests: the command succeeds before the first fault, and in the final turns.
CheckSpec check_of_tests();

std::optional<Objection> objection_to_test_roles(const Setup& setup);

}  // namespace seedbed::servers
