#include "sim/programs/node/role_rules.h"

#include <fmt/format.h>

#include <filesystem>
#include <utility>
#include <vector>

#include "sim/programs/disk/node_disk.h"
#include "sim/programs/node/placeholders.h"
#include "sim/run/roles/member_roles.h"
#include "sim/run/roles/program_roles.h"

namespace seedbed::programs {
namespace {

void check_role_file(const run::RoleFile& file, const std::string& field, TextRules& rules) {
  const std::filesystem::path path = std::filesystem::path(file.path()).lexically_normal();
  if (!path.has_filename() || path.is_absolute() || *path.begin() == ".." || path == ".")
    rules.object(field + ".path", "name a file within the data directory, such as \"server.conf\"");
  if (!file.text().empty() && !file.template_().empty())
    rules.object(field, "a file has a text or a template, not both");
  rules.text(field + ".text", file.text());
}

std::optional<Objection> objection_to_members(const Setup& setup, NodeId node, int index) {
  const run::Role& role = setup.scenario->role(index);
  const auto field = [&](std::string_view name) { return fmt::format("role[{}].{}", index, name); };
  const bool can_add = allows_change(role, FaultKind::kAddServer);
  const bool can_remove = allows_change(role, FaultKind::kRemoveServer);
  TextRules rules(setup, node);
  if (role.client() && (can_add || can_remove))
    rules.object(field("client"), "only a role of servers has spares, and changes its members");
  if (can_add && !can_remove && role.spares() == 0) {
    rules.object(field(role.add_member().empty() ? "join_command" : "add_member"),
                 "no node could be added: give the role `spares`, or `remove_member`");
  }
  if (!role.join_command().empty()) rules.command(field("join_command"), role.join_command());
  if (rules.first) return rules.first;
  TextRules changes(setup, node, node);
  if (!role.add_member().empty()) changes.command(field("add_member"), role.add_member());
  if (can_remove) changes.command(field("remove_member"), role.remove_member());
  return changes.first;
}

std::optional<Objection> objection_to_role(const Setup& setup, NodeId node, int index,
                                           BracesInCommand braces) {
  const run::Role& role = setup.scenario->role(index);
  const auto field = [&](std::string_view name) { return fmt::format("role[{}].{}", index, name); };
  const auto item = [&](std::string_view name, int i) {
    return fmt::format("{}[{}]", field(name), i);
  };
  TextRules rules(setup, node);
  const std::string line = command_of(*setup.scenario, &role).line;
  if (!line.empty() && braces == BracesInCommand::kPlaceholders)
    rules.command(role.command().empty() ? "command" : field("command"), line);
  if (!role.ready().empty()) rules.command(field("ready"), role.ready());
  if (!role.earlier_command().empty()) {
    rules.command(field("earlier_command"), role.earlier_command());
    if (role.client()) rules.object(field("earlier_command"), "only servers are upgraded");
  }
  for (int i = 0; i < role.setup_size(); ++i) rules.command(item("setup", i), role.setup(i));
  for (int i = 0; i < role.env_size(); ++i) {
    const size_t equals = rules.text(item("env", i), role.env(i)).find('=');
    if (equals == 0 || equals == std::string::npos)
      rules.object(item("env", i), "write NAME=VALUE");
  }
  for (int i = 0; i < role.file_size(); ++i) check_role_file(role.file(i), item("file", i), rules);
  for (int i = 0; i < role.data_path_size(); ++i) {
    const std::filesystem::path path = rules.text(item("data_path", i), role.data_path(i));
    if (path.empty() || (path.is_absolute() && !may_lie_on_disk(path.lexically_normal()))) {
      rules.object(item("data_path", i),
                   R"(name a folder, such as "/var/lib/app", or "." for the working directory)");
    }
  }
  return rules.first ? rules.first : objection_to_members(setup, node, index);
}

}  // namespace

void TextRules::object(const std::string& field, std::string_view what) {
  if (!first) first = Objection{field, fmt::format("{}: {}", field, what)};
}

std::string TextRules::text(const std::string& field, const std::string& text) {
  try {
    return fill_in(text, setup_, node_, member_);
  } catch (const BadPlaceholder& bad) {
    object(field, bad.what());
    return "";
  }
}

void TextRules::command(const std::string& field, const std::string& line) {
  if (words_of({.line = text(field, line)}).empty())
    object(field, "the command names no program, or leaves a quote open");
}

std::optional<Objection> objection_to_texts(const Setup& setup, BracesInCommand braces) {
  const run::Scenario& data = *setup.scenario;
  const run::Role* previous = nullptr;
  for (const std::vector<NodeId>* group : {&setup.servers, &setup.clients}) {
    for (const NodeId node : *group) {
      const run::Role* role = role_of(data, node);
      if (role == nullptr || std::exchange(previous, role) == role) continue;
      int index = 0;
      while (&data.role(index) != role) ++index;
      if (auto objection = objection_to_role(setup, node, index, braces)) return objection;
    }
  }
  TextRules rules(setup, setup.servers.front());
  for (int i = 0; i < data.setup_size(); ++i)
    rules.command(fmt::format("setup[{}]", i), data.setup(i));
  return rules.first;
}

}  // namespace seedbed::programs
