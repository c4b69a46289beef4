// The composer: the client that runs the commands of a test template, by the rules of
// docs/reference/test_templates.md.
#pragma once

#include <memory>
#include <optional>

#include "sim/programs/node/shared_run.h"
#include "sim/run/protocol.h"

namespace seedbed::servers {

// Outlives the composer's crashes.
struct ComposerState {
  bool has_started_work = false;  // a driver, or an anytime_ command of a template without one
  size_t unended = 0;             // commands that run, or that a crash has killed
};

std::unique_ptr<Process> make_composer(Env& env, const Setup& setup,
                                       std::shared_ptr<programs::SharedRun> run,
                                       std::shared_ptr<ComposerState> state,
                                       const ClientTask& task);

// The first mistake in the composer's role.
std::optional<Objection> objection_to_composer(const run::Scenario& data);

}  // namespace seedbed::servers
