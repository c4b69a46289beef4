// The programs and templates that a scenario with real servers names.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "sim/run/scenario.h"

namespace seedbed {

// The first thing that this machine lacks for the scenario: the supervisor, a program or a
// template. The sentence names the packages to install.
std::optional<Objection> missing_for_servers(const Scenario& scenario);
// Throws that as a ConfigError about `file`, if the scenario runs real servers.
void require_servers(const Scenario& scenario, std::string_view file = {});

// The lines by which a reproducer names those files, each with its hash. They are comments, so that
// every release can read the reproducer. Empty for other scenarios.
std::string program_hash_lines(const Scenario& scenario);

// A line for each program that differs from the one that the text of `reproducer` names.
std::string changed_programs_text(const Scenario& scenario, std::string_view reproducer);

// The first program or template of a role or a checker that cannot be used. The programs of the
// roles `with_images` are not looked for.
std::optional<Objection> missing_for_roles(const run::Scenario& data,
                                           const std::set<std::string>& with_images = {});

}  // namespace seedbed
