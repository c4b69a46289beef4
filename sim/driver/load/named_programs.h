// The programs and templates that a scenario with real servers names.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "sim/run/scenario.h"

namespace seedbed {

// The first thing that this machine lacks for the scenario: the supervisor, a program or a
// template. The sentence names the packages to install.
std::optional<Objection> missing_for_servers(const Scenario& scenario);
// Throws that as a ConfigError about `file`, if the scenario runs real servers.
void require_servers(const Scenario& scenario, std::string_view file = {});

// Before there were manifests, a reproducer named those files in comments, each with its hash.
// Returns a sentence for each that differs from the one in the text of `reproducer`.
std::vector<std::string> changes_since_hash_lines(const Scenario& scenario,
                                                  std::string_view reproducer);

// The first program or template of a role or a checker that cannot be used. The programs of the
// roles `with_images` are not looked for.
std::optional<Objection> missing_for_roles(const run::Scenario& data,
                                           const std::set<std::string>& with_images = {});

// Throws ConfigError if the scenario refers to a secret that this machine lacks.
void require_secrets(const Scenario& scenario);

}  // namespace seedbed
