// The programs and templates that a scenario with real servers names.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "sim/run/scenario.h"

namespace seedbed {

namespace programs {
struct ProgramPlan;
}

// The first thing that this machine lacks for the scenario: the supervisor, a program or a
// template. The sentence names the packages to install.
std::optional<Objection> missing_for_servers(const Scenario& scenario);
// Throws that as a ConfigError about `file`, if the scenario runs real servers.
void require_servers(const Scenario& scenario, std::string_view file = {});

// The first program or template of a role or a checker that cannot be used. With a `plan`, the
// programs in images and mounts are not looked for.
std::optional<Objection> missing_for_roles(const run::Scenario& data,
                                           const programs::ProgramPlan* plan = nullptr);

}  // namespace seedbed
