// The composer: the client that runs the commands of a scenario's `test_template`.
#pragma once

#include <algorithm>
#include <filesystem>
#include <string>
#include <string_view>

#include "sim/run/roles/program_roles.h"
#include "sim/run/scenario.pb.h"

namespace seedbed {

inline constexpr std::string_view kComposerRole = "composer";

inline bool is_composer(const run::Scenario& data, const run::Role& role) {
  return !data.test_template().empty() && role.name() == kComposerRole;
}

// True if the run has a composer, which then ends the set-up phase. The shrinker may remove it.
inline bool has_composer(const Setup& setup) {
  return std::any_of(setup.clients.begin(), setup.clients.end(), [&](NodeId client) {
    return is_composer(*setup.scenario, *role_of(*setup.scenario, client));
  });
}

// Adds the role if the scenario has a template and does not spell the role out.
inline void imply_composer(run::Scenario& data) {
  const auto is_it = [&](const run::Role& role) { return is_composer(data, role); };
  if (data.test_template().empty() || data.role().empty() ||
      std::any_of(data.role().begin(), data.role().end(), is_it))
    return;
  run::Role& role = *data.add_role();
  role.set_name(std::string(kComposerRole));
  role.set_client(true);
}

inline std::string test_template_folder(const run::Scenario& data) {
  return std::filesystem::path(data.directory()) / data.test_template();
}

}  // namespace seedbed
