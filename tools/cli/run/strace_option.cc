#include "tools/cli/run/strace_option.h"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "sim/core/check.h"
#include "sim/core/join.h"
#include "sim/run/plan/nodes.h"
#include "sim/run/plan/subject.h"
#include "sim/run/roles/program_roles.h"
#include "sim/run/simulation.h"

namespace seedbed {

StraceOption::StraceOption(const std::optional<std::string>& node, const Scenario& scenario) {
  if (!node) return;
  if (!subject_of(scenario).is_users_code)
    throw ConfigError("--strace is for programs, and this scenario runs none");
  const Setup setup = make_setup(scenario);
  std::vector<std::string> names;
  for (const NodeId server : setup.servers) names.push_back(name_in_run(setup, server));
  for (const NodeId client : setup.clients) {
    if (role_of(scenario.data, client) != nullptr) names.push_back(name_in_run(setup, client));
  }
  if (std::find(names.begin(), names.end(), *node) == names.end()) {
    throw ConfigError(fmt::format("--strace {}: no such node runs a program; choose one of {}",
                                  *node, join_with(names, ", ")));
  }
  strace_.emplace(*node);
}

void StraceOption::finish() {
  if (strace_ && !strace_->has_printed()) {
    fmt::print(stderr,
               "warning: --strace saw no call: the node's program did not start, or ran without "
               "the supervisor\n");
  }
  strace_.reset();
}

}  // namespace seedbed
