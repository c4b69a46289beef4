// The files that the nodes of a scenario with a command read.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/driver/driver_context.h"
#include "sim/run/scenario.h"

namespace seedbed {

// Notes in a scenario with a command if the supervisor cannot run here. Its reproducers and traces
// then replay without the supervisor everywhere.
void note_obstacle(Scenario& scenario);

// Says so in a note if the scenario's programs run without the supervisor, which keeps their files
// private.
void note_real_files(const Scenario& scenario, const DriverContext& context);

// A hash of the files that the scenario's program consists of: those that it opens in a trial run
// under the supervisor, and their neighbours of the same kind. Nothing if there is no supervisor.
std::optional<std::string> hash_of_program(const Scenario& scenario);

// Stands for the variables that the scenario's programs inherit. It is keyed with a secret that no
// store holds, so that a reader of a store cannot test guesses of a value against it.
std::string digest_of_environment(const Scenario& scenario);

}  // namespace seedbed
