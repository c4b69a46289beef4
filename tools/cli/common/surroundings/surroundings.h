// What a replay of users' programs needs around it: their bundle, and their secrets.
#pragma once

#include <string>

#include "sim/explore/reproducer/reproducer.h"
#include "tools/cli/common/context.h"

namespace seedbed {

// The content of a trace or a reproducer. For a bundle, it is the text of its reproducer, whose
// programs then come from that bundle. Throws ConfigError.
std::string read_run_file(const std::string& path);

// From now on, programs come from the reproducer's bundle, or else from this machine. Throws
// ConfigError.
void enter_surroundings(const Reproducer& reproducer, const Context& context);

// Throws ConfigError if the scenario refers to a secret that this machine lacks.
void require_secrets(const Scenario& scenario);

// Warns on stderr if the programs of a trace that was written to `path` could see real secrets.
void warn_of_secrets_in_trace(const Scenario& scenario, const std::string& path,
                              const Context& context);

}  // namespace seedbed
