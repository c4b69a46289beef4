#include "sim/programs/node/placeholders.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "sim/core/join.h"
#include "sim/fault/program_faults.h"
#include "sim/programs/network/addresses.h"
#include "sim/programs/records/values.h"
#include "sim/run/plan/nodes.h"
#include "sim/run/roles/drawn_settings.h"
#include "sim/run/roles/member_roles.h"
#include "sim/run/roles/program_roles.h"

namespace seedbed::programs {
namespace {

constexpr size_t kMaxFilledBytes = size_t{4} << 20;
constexpr size_t kShownPlaceholderBytes = 40;
constexpr const char* kLiteralBraces = "write {{ and }} for braces that are text";

[[noreturn]] void refuse_placeholder(std::string_view text, std::string_view why) {
  throw BadPlaceholder(fmt::format("'{}' {}", one_line(text, kShownPlaceholderBytes), why));
}

// The placeholder with which `text` begins, with its braces.
std::string_view first_placeholder(std::string_view text) {
  int depth = 0;
  for (size_t at = 0; at < text.size(); ++at) {
    if (text[at] == '{' && ++depth > 2) refuse_placeholder(text, "is nested too deeply");
    if (text[at] == '}' && --depth == 0) return text.substr(0, at + 1);
  }
  refuse_placeholder(text, fmt::format("has no closing brace: {}", kLiteralBraces));
}

// Removes and returns what precedes the first `separator`, or all of `text`.
std::string_view take_until(std::string_view& text, char separator) {
  const std::string_view head = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(text.size(), head.size() + 1));
  return head;
}

std::vector<NodeId> nodes_of_role(const Setup& setup, std::string_view role,
                                  std::string_view placeholder) {
  std::vector<std::string_view> roles;
  for (const run::Role& known : setup.scenario->role()) roles.emplace_back(known.name());
  if (std::find(roles.begin(), roles.end(), role) == roles.end()) {
    refuse_placeholder(placeholder,
                       fmt::format("names no role: there are {}", join_with(roles, ", ")));
  }
  std::vector<NodeId> nodes;
  for (const std::vector<NodeId>* group : {&setup.servers, &setup.clients}) {
    for (const NodeId node : *group) {
      if (role_of(*setup.scenario, node)->name() == role) nodes.push_back(node);
    }
  }
  return nodes;
}

// True if `peer` belongs to `list`, whichever node gets that list.
bool is_listed(std::string_view list, const Setup& setup, NodeId peer) {
  if (list == "nodes") return true;
  const MemberChanges* const present =
      list.ends_with("members") ? setup.views->get<ProgramFaults>()->members : nullptr;
  return present != nullptr ? present->is_member(peer) : !is_spare(*setup.scenario, peer);
}

std::string value_of(std::string_view placeholder, const Setup& setup, NodeId node, NodeId member) {
  std::string_view rest = placeholder.substr(1, placeholder.size() - 2);
  const std::string& own_role = role_of(*setup.scenario, node)->name();
  if (rest == "name") return name_in_run(setup, node);
  if (rest == "address") return address_text(node);
  if (rest == "number") return std::to_string(number(node));
  if (rest == "role") return own_role;
  if (rest == "directory") return kDataDirectory;
  if (rest == "member" || rest == "member_name" || rest.starts_with("member|")) {
    if (member == kWorld)
      refuse_placeholder(placeholder, "is only for add_member and remove_member");
    if (take_until(rest, '|') == "member_name") return name_in_run(setup, member);
    return fill_in(rest.empty() ? "{address}" : rest, setup, member);
  }
  try {
    if (placeholder.starts_with(kDrawPlaceholder))
      return value_of_setting(*setup.scenario, placeholder);
  } catch (const ConfigError& error) {
    refuse_placeholder(placeholder, error.what());
  }

  const bool has_separator = std::count(rest.begin(), rest.end(), '|') >= 2;
  std::string_view role = take_until(rest, '|');
  const std::string_view list = take_until(role, ':');
  const std::string_view format = take_until(rest, '|');
  const bool omits_self = list == "others" || list == "other_members";
  if (!omits_self && list != "peers" && list != "first" && list != "nodes" && list != "members") {
    refuse_placeholder(placeholder,
                       fmt::format("is no placeholder: there are name, address, number, role, "
                                   "directory, draw, peers, others, first, nodes, members and "
                                   "other_members; {}",
                                   kLiteralBraces));
  }
  std::vector<std::string> items;
  for (const NodeId peer : nodes_of_role(setup, role.empty() ? own_role : role, placeholder)) {
    if (!is_listed(list, setup, peer)) continue;
    // Also for the node itself, so that a mistake shows in a role with one node.
    std::string item = fill_in(format.empty() ? "{address}" : format, setup, peer, member);
    if (!omits_self || peer != node) items.push_back(std::move(item));
    if (list == "first") break;
  }
  return join_with(items, has_separator ? rest : ",");
}

}  // namespace

std::string fill_in(std::string_view text, const Setup& setup, NodeId node, NodeId member) {
  std::string filled;
  while (!text.empty()) {
    size_t length = 1;
    if (text.starts_with("{{") || text.starts_with("}}")) {
      filled += text.front();
      length = 2;
    } else if (text.front() == '{') {
      const std::string_view placeholder = first_placeholder(text);
      filled += value_of(placeholder, setup, node, member);
      length = placeholder.size();
    } else if (text.front() == '}') {
      refuse_placeholder(text, fmt::format("has no opening brace: {}", kLiteralBraces));
    } else {
      filled += text.front();
    }
    text.remove_prefix(length);
    if (filled.size() > kMaxFilledBytes) throw BadPlaceholder("the text grows beyond 4 MiB");
  }
  return filled;
}

ChildCommand command_of_node(const Setup& setup, NodeId node) {
  const run::Role* role = role_of(*setup.scenario, node);
  ProgramCommand named = command_of(*setup.scenario, role);
  ChildCommand command{.line = std::move(named.line), .directory = std::move(named.directory)};
  if (role == nullptr) return command;
  for (const std::string& change : role->env())
    command.environment.push_back(fill_in(change, setup, node));
  return command;
}

}  // namespace seedbed::programs
