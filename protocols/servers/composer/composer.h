// The composer: the client that runs the commands of a test template, by the rules of
// docs/reference/test_templates.md.
#pragma once

#include <memory>
#include <optional>

#include "sim/programs/node/shared_run.h"
#include "sim/run/protocol.h"

namespace seedbed::servers {

std::unique_ptr<Process> make_composer(Env& env, const Setup& setup,
                                       std::shared_ptr<programs::SharedRun> run,
                                       const ClientTask& task);

// The first mistake in the composer's role.
std::optional<Objection> objection_to_composer(const run::Scenario& data);

}  // namespace seedbed::servers
