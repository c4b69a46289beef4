// The scenario of `seedbed exec`: one node of the protocol `servers`, which runs the command.
#pragma once

#include <string>

#include "sim/driver/flaky/search.h"
#include "sim/driver/replay/prepared_replay.h"
#include "sim/explore/reproducer/reproducer.h"
#include "tools/cli/exec/arguments.h"

namespace seedbed {

// Both block while they read the input that --stdin names, and throw ConfigError.
Scenario exec_scenario(const ExecArguments& arguments, const Context& context);
// The reproducer of --replay, as it was recorded.
PreparedReplay exec_reproducer(const ExecArguments& arguments, const Context& context);
// The arguments that are given replace the scenario's own.
void apply_exec_arguments(Scenario& scenario, const ExecArguments& arguments);

// The options that have changed the scenario, for a shell. Each begins with a blank.
std::string scenario_options_text(const ExecArguments& arguments);

RunDisplay display_of(const ExecArguments& arguments);
// `hunt` has the seeds.
FailureSearchOptions search_options_of(const ExecArguments& arguments, CampaignOptions hunt,
                                       const Context& context);

}  // namespace seedbed
