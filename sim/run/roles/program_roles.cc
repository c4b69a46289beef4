#include "sim/run/roles/program_roles.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <set>
#include <string_view>

#include "sim/run/defaults.h"
#include "sim/run/roles/composer_role.h"

namespace seedbed {
namespace {

constexpr size_t kMaxRoleName = 32;
constexpr int kMaxRoles = 100;
constexpr int64_t kMaxNodesInRole = 1000;

bool is_role_name(std::string_view name) {
  return !name.empty() && name.size() <= kMaxRoleName && name[0] >= 'a' && name[0] <= 'z' &&
         name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_-") == std::string::npos;
}

std::optional<Objection> objection_to_role(const run::Role& role, const std::string& field) {
  if (!is_role_name(role.name())) {
    return Objection{field + ".name",
                     fmt::format("'{}' is no name for a role: use up to {} small letters, digits, "
                                 "'_' and '-', beginning with a letter",
                                 role.name(), kMaxRoleName)};
  }
  if (count_of(role) < 1 || count_of(role) > kMaxNodesInRole) {
    return Objection{field + ".count", fmt::format("role {}: count = {} is outside 1..{}",
                                                   role.name(), count_of(role), kMaxNodesInRole)};
  }
  if (role.spares() < 0 || role.spares() >= count_of(role)) {
    return Objection{field + ".spares",
                     fmt::format("role {}: spares = {} is outside 0..{}: `count` includes the "
                                 "spares, and at least one member",
                                 role.name(), role.spares(), count_of(role) - 1)};
  }
  return std::nullopt;
}

std::optional<Objection> objection_to_counts(const run::Scenario& data) {
  const bool has_client_roles = nodes_in_roles(data, /*clients=*/true) > 0;
  if (nodes_in_roles(data, /*clients=*/false) == 0)
    return Objection{"role[0]", "every role is a client: add a role without 'client: true'"};
  if (data.has_servers()) {
    return Objection{"servers",
                     "the roles determine the number of servers: set the count of a role instead"};
  }
  if (has_client_roles && !has_own_workload(data)) {
    return Objection{"workload.kind",
                     "the client roles are the workload: leave workload.kind out, or those roles"};
  }
  if (data.has_clients() && has_own_workload(data)) {
    return Objection{"clients",
                     "the roles determine the number of clients: add a role with 'client: true' "
                     "and a count, or name a built-in workload.kind"};
  }
  return std::nullopt;
}

}  // namespace

bool names_programs(const run::Scenario& data) {
  return !data.command().empty() || !data.role().empty();
}

bool has_own_workload(const run::Scenario& data) {
  return !data.role().empty() && data.workload().kind().empty();
}

int64_t count_of(const run::Role& role) {
  return (role.has_count() ? role : default_scenario().role(0)).count();
}

int64_t nodes_in_roles(const run::Scenario& data, bool clients) {
  int64_t nodes = 0;
  for (const run::Role& role : data.role()) nodes += role.client() == clients ? count_of(role) : 0;
  return nodes;
}

const run::Role* role_of(const run::Scenario& data, NodeId node) {
  if (node == kWorld) return nullptr;
  int64_t last = 0;
  for (const bool clients : {false, true}) {
    for (const run::Role& role : data.role()) {
      if (role.client() != clients) continue;
      last += count_of(role);
      if (number(node) <= last) return &role;
    }
  }
  return nullptr;
}

ProgramCommand command_of(const run::Scenario& data, const run::Role* role) {
  if (role == nullptr || role->command().empty()) return {data.command(), data.directory()};
  return {role->command(), role->directory()};
}

ProgramCommand command_of(const run::CheckerProgram& checker) {
  return {checker.command(), checker.directory()};
}

std::vector<NamedCommand> commands_of(const run::Scenario& data) {
  std::vector<NamedCommand> commands;
  if (data.role().empty() && !data.command().empty())
    commands.push_back({"command", command_of(data, nullptr)});
  for (int i = 0; i < data.role_size(); ++i) {
    if (is_composer(data, data.role(i)) && data.role(i).command().empty()) continue;
    const bool inherits = data.role(i).command().empty() && !data.command().empty();
    commands.push_back({inherits ? "command" : fmt::format("role[{}].command", i),
                        command_of(data, &data.role(i))});
  }
  for (int i = 0; i < data.checker_size(); ++i)
    commands.push_back({fmt::format("checker[{}].command", i), command_of(data.checker(i))});
  return commands;
}

void locate_programs(run::Scenario& data, const std::string& folder) {
  const auto located = [&](const std::string& directory) {
    return (std::filesystem::path(folder) / (directory.empty() ? data.directory() : directory))
        .string();
  };
  for (run::Role& role : *data.mutable_role()) {
    if (!role.command().empty()) role.set_directory(located(role.directory()));
  }
  for (run::CheckerProgram& checker : *data.mutable_checker())
    checker.set_directory(located(checker.directory()));
  if (names_programs(data)) data.set_directory(located(""));
}

std::optional<Objection> objection_to_roles(const run::Scenario& data,
                                            const ProtocolSpec& protocol) {
  for (const auto& [field, given] :
       {std::pair("role", !data.role().empty()), std::pair("history", data.has_history()),
        std::pair("checker", !data.checker().empty())}) {
    if (!given || protocol.make_client_program) continue;
    return Objection{field, fmt::format("'{}' is for programs, and the servers of {} are built in: "
                                        "leave 'protocol' out",
                                        field, protocol.name)};
  }
  for (int i = 0; i < data.checker_size(); ++i) {
    if (data.checker(i).command().empty())
      return Objection{fmt::format("checker[{}]", i), "a checker needs a command"};
  }
  if (protocol.make_client_program && protocol.workloads.empty() && !has_own_workload(data)) {
    return Objection{data.role().empty() ? "protocol" : "workload.kind",
                     fmt::format("{} has no built-in workload: give its servers and its clients a "
                                 "role each, and leave workload.kind out",
                                 protocol.name)};
  }
  if (data.has_history() && !has_own_workload(data)) {
    return Objection{"history",
                     "'history' judges what client roles record; a built-in workload has checks "
                     "of its own"};
  }
  if (data.role().empty()) return std::nullopt;
  if (data.role_size() > kMaxRoles)
    return Objection{"role", fmt::format("a scenario may have at most {} roles", kMaxRoles)};
  std::set<std::string_view> names;
  for (int i = 0; i < data.role_size(); ++i) {
    const std::string field = fmt::format("role[{}]", i);
    if (auto objection = objection_to_role(data.role(i), field)) return objection;
    if (!names.insert(data.role(i).name()).second) {
      return Objection{field + ".name",
                       fmt::format("two roles are called '{}'", data.role(i).name())};
    }
  }
  return objection_to_counts(data);
}

}  // namespace seedbed
