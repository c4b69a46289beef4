#include "tools/cli/run/observer_options.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <vector>

#include "sim/core/check.h"
#include "sim/core/join.h"
#include "sim/run/plan/nodes.h"
#include "sim/run/plan/subject.h"
#include "sim/run/roles/program_roles.h"
#include "sim/run/roles/scenario_inputs.h"
#include "sim/run/simulation.h"

namespace seedbed {
namespace {

void require_node_with_program(const std::string& node, const Scenario& scenario) {
  if (!subject_of(scenario).is_users_code)
    throw ConfigError("--strace is for programs, and this scenario runs none");
  const Setup setup = make_setup(scenario);
  std::vector<std::string> names;
  for (const NodeId server : setup.servers) names.push_back(name_in_run(setup, server));
  for (const NodeId client : setup.clients) {
    if (role_of(scenario.data, client) != nullptr) names.push_back(name_in_run(setup, client));
  }
  if (std::find(names.begin(), names.end(), node) == names.end()) {
    throw ConfigError(fmt::format("--strace {}: no such node runs a program; choose one of {}",
                                  node, join_with(names, ", ")));
  }
}

void make_folder_for_files(const std::string& folder, const Scenario& scenario) {
  if (!subject_of(scenario).is_users_code)
    throw ConfigError("--keep-files is for programs: name one with --command");
  std::error_code error;
  std::filesystem::create_directories(folder, error);
  if (error) throw ConfigError(fmt::format("--keep-files {}: {}", folder, error.message()));
  if (!std::filesystem::is_empty(folder, error))
    throw ConfigError(fmt::format("--keep-files {}: the folder is not empty", folder));
}

}  // namespace

ObserverOptions::ObserverOptions(const Wanted& wanted, const Scenario& resolved)
    : stderr_tap_(wanted.stderr_tap) {
  if (wanted.strace) {
    require_node_with_program(*wanted.strace, resolved);
    strace_.emplace(*wanted.strace);
  }
  if (wanted.keep_files) {
    make_folder_for_files(*wanted.keep_files, resolved);
    keep_files_ = guest::KeepFiles{.folder = *wanted.keep_files};
  }
}

Scenario ObserverOptions::watching(Scenario scenario) {
  ProgramInputs& inputs = own_inputs(scenario);
  if (strace_) inputs.strace = &*strace_;
  if (keep_files_) inputs.keep_files = &*keep_files_;
  inputs.stderr_tap = stderr_tap_;
  return scenario;
}

void ObserverOptions::finish() const {
  if (strace_ && !strace_->has_printed()) {
    fmt::print(stderr,
               "warning: --strace saw no call: the node's program did not start, or ran without "
               "the supervisor\n");
  }
  if (keep_files_ && !keep_files_->error.empty())
    throw ConfigError("--keep-files: " + keep_files_->error);
}

}  // namespace seedbed
