#include "sim/driver/load/named_programs.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <vector>

#include "sim/core/check.h"
#include "sim/core/join.h"
#include "sim/driver/load/named_images.h"
#include "sim/driver/load/named_secrets.h"
#include "sim/os/process/command.h"
#include "sim/os/process/host/host_view.h"
#include "sim/os/process/host/project.h"
#include "sim/os/process/test_template.h"
#include "sim/os/process/variables.h"
#include "sim/os/supervisor/guest.h"
#include "sim/os/supervisor/trace/launch.h"
#include "sim/programs/plan/program_plan.h"
#include "sim/report/text.h"
#include "sim/run/plan/subject.h"
#include "sim/run/roles/composer_role.h"
#include "sim/run/roles/program_roles.h"

namespace seedbed {
namespace {

struct CommandOfRole {
  std::string field;
  ChildCommand command;
  const run::Role* role = nullptr;  // whose variables and packages apply; null for a checker
};

// Those that run programs of the host.
std::vector<CommandOfRole> commands_of_roles(const run::Scenario& data,
                                             const std::set<std::string>& with_images) {
  std::vector<CommandOfRole> commands;
  for (int i = 0; i < data.role_size(); ++i) {
    const run::Role& role = data.role(i);
    const ProgramCommand own = command_of(data, &role);
    const auto add = [&](const std::string& name, const std::string& line) {
      commands.push_back({fmt::format("role[{}].{}", i, name), {line, own.directory}, &role});
    };
    if (!is_composer(data, role) || !role.command().empty()) add("command", own.line);
    if (!role.earlier_command().empty()) add("earlier_command", role.earlier_command());
    if (!role.join_command().empty()) add("join_command", role.join_command());
    if (!role.add_member().empty()) add("add_member", role.add_member());
    if (!role.remove_member().empty()) add("remove_member", role.remove_member());
    if (!role.ready().empty()) add("ready", role.ready());
    for (int j = 0; j < role.setup_size(); ++j) add(fmt::format("setup[{}]", j), role.setup(j));
  }
  for (int i = 0; i < data.setup_size(); ++i) {
    commands.push_back(
        {fmt::format("setup[{}]", i), {data.setup(i), data.directory()}, role_of(data, NodeId{1})});
  }
  for (int i = 0; i < data.checker_size(); ++i) {
    commands.push_back({fmt::format("checker[{}].command", i),
                        {data.checker(i).command(), data.checker(i).directory()}});
  }
  std::erase_if(commands, [&](const CommandOfRole& named) {
    return named.role != nullptr && with_images.contains(named.role->name());
  });
  return commands;
}

// The path of the program that `word` names, or else `word`.
std::string executable_of(const CommandOfRole& named, const std::string& word) {
  std::vector<std::string> changes;
  if (named.role != nullptr) changes.assign(named.role->env().begin(), named.role->env().end());
  return find_on_path(word, named.command.directory, changes);
}

std::string complaint_about_program(const CommandOfRole& named) {
  const std::vector<std::string> words = words_of(named.command);
  if (words.empty()) return "the role has no command: give it one, or name one with --command";
  // A placeholder in the name of the program is known only on the node.
  if (words.front().find('{') != std::string::npos) return "";
  if (executable_of(named, words.front()) != words.front()) return "";
  if (words.front().find(' ') != std::string::npos)
    return fmt::format("there is no program '{}': leave out the quotes around the command",
                       words.front());
  const bool is_a_file =
      words.front().find('/') != std::string::npos &&
      S_ISREG(host_view().mode_of(std::filesystem::path(named.command.directory) / words.front()));
  if (is_a_file || named.role == nullptr || named.role->package().empty())
    return complaint_about(named.command);
  return fmt::format("{} is not installed: the role {} needs the package{} {}", words.front(),
                     named.role->name(), named.role->package_size() > 1 ? "s" : "",
                     join_with(named.role->package(), " "));
}

// True if a copy or a mount may supply the program. Only the node can then tell whether it runs.
bool may_be_laid_out(const programs::RolePlan& role, const std::string& program) {
  const std::filesystem::path start = role.command.directory;
  const bool is_bare_name = program.find('/') == std::string::npos;
  const std::string path =
      (std::filesystem::path(role.files.directory) / program).lexically_normal();
  const auto supplies_it = [&](const std::string& target, const std::filesystem::path& source) {
    if (!is_bare_name) return target == "/" || lies_in(path, target);
    return target.ends_with("/" + program) ||
           S_ISREG(host_view().mode_of(start / source / program)) ||
           S_ISREG(host_view().mode_of(start / source / "bin" / program));
  };
  return std::ranges::any_of(
             role.files.copies,
             [&](const auto& one) { return supplies_it(one.target, one.source); }) ||
         std::ranges::any_of(role.files.mounts, [&](const auto& one) {
           return supplies_it(one.first, one.second.source);
         });
}

// `role` may be null.
std::string complaint_about_program(const CommandOfRole& named, const programs::RolePlan* role) {
  if (role != nullptr && role->image) return "";
  std::string complaint = complaint_about_program(named);
  const std::vector<std::string> words = words_of(named.command);
  if (complaint.empty() || role == nullptr || words.empty()) return complaint;
  if (may_be_laid_out(*role, words.front())) return "";
  if (!role->container || !role->container->could_use_image) return complaint;
  // The `command` of an unknown image may be only the arguments of its entry point.
  if (named.role->package().empty() && role->stands_in_for != programs::kImageOfBuild) {
    return fmt::format(
        "the service needs its image ({}), which takes --images and Docker or Podman, since this "
        "host has no program `{}`. Otherwise name a program of the host in the service's "
        "`x-seedbed: {{command: ...}}`, or give the service a profile to leave it out",
        role->stands_in_for, words.front());
  }
  return fmt::format(
      "{}. Otherwise the service needs its image ({}), which takes --images and Docker or Podman",
      complaint, role->stands_in_for);
}

std::filesystem::path template_path(const run::Scenario& data, const run::Role& role,
                                    const run::RoleFile& file) {
  return std::filesystem::path(command_of(data, &role).directory) / file.template_();
}

// Empty if the scenario has no test template, or one that can be run.
std::string complaint_about_test_template(const run::Scenario& data) {
  try {
    if (!data.test_template().empty()) read_test_templates(test_template_folder(data));
    return "";
  } catch (const ConfigError& error) {
    return error.what();
  }
}

}  // namespace

std::optional<Objection> missing_for_roles(const run::Scenario& data,
                                           const programs::ProgramPlan* plan) {
  for (const CommandOfRole& named : commands_of_roles(data, {})) {
    const programs::RolePlan* role = nullptr;
    for (size_t i = 0; plan != nullptr && i < plan->roles.size(); ++i) {
      if (plan->roles[i].own == named.role) role = &plan->roles[i];
    }
    if (std::string complaint = complaint_about_program(named, role); !complaint.empty())
      return Objection{named.field, std::move(complaint)};
  }
  for (int i = 0; i < data.role_size(); ++i) {
    for (int j = 0; j < data.role(i).file_size(); ++j) {
      const run::RoleFile& file = data.role(i).file(j);
      const std::filesystem::path path = template_path(data, data.role(i), file);
      if (std::error_code ignored; file.template_().empty() || is_regular_file(path, ignored))
        continue;
      return Objection{fmt::format("role[{}].file[{}].template", i, j),
                       fmt::format("there is no file {}", path.lexically_normal().string())};
    }
  }
  return std::nullopt;
}

std::optional<Objection> missing_for_servers(const Scenario& scenario) {
  const ProgramScope scope(scenario.inputs);
  const run::Scenario& data = scenario.data;
  const std::string& obstacle = guest::support().obstacle;
  // A shortage of the host is no mistake of the user's, and makes the runs inconclusive.
  if (!obstacle.empty() && guest::shortage_behind_obstacle() == Shortage::kNone) {
    return Objection{
        "protocol",
        fmt::format("real servers need the supervisor, which cannot run here ({}): it takes x86-64 "
                    "Linux and permission to trace child processes; in a container, --cap-add "
                    "SYS_PTRACE --security-opt seccomp=unconfined",
                    obstacle)};
  }
  if (std::string complaint = complaint_about_test_template(data); !complaint.empty())
    return Objection{"test_template", std::move(complaint)};
  const programs::ProgramPlan plan = programs::plan_of(scenario);
  if (auto missing = missing_for_roles(data, &plan)) return missing;
  return missing_image(scenario);
}

void require_servers(const Scenario& scenario, std::string_view file) {
  require_secrets(scenario);
  if (!subject_of(scenario).has_own_io) return;
  if (const std::optional<Objection> missing = missing_for_servers(scenario))
    throw ConfigError(file.empty() ? missing->what : fmt::format("{}: {}", file, missing->what));
}

}  // namespace seedbed
