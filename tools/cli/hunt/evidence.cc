#include "tools/cli/hunt/evidence.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <vector>

#include "sim/core/join.h"
#include "sim/run/evidence/evidence_codec.h"
#include "sim/run/gaps/test_evidence.h"

namespace seedbed {
namespace {

constexpr size_t kEvidenceColumns = 84;  // of a line, without its label

uint64_t faults_on(const NodeEvidence& node) {
  uint64_t sum = 0;
  for (const auto& [fault, times] : node.faults) sum += times;
  return sum;
}

// The sums of each role of servers, under the role's name and in the order of their nodes.
std::vector<NodeEvidence> evidence_of_roles(const TestEvidence& evidence) {
  std::vector<NodeEvidence> roles;
  for (const NodeEvidence& node : evidence.nodes) {
    if (node.is_client) continue;
    auto sum = std::ranges::find(roles, node.role, &NodeEvidence::role);
    if (sum == roles.end())
      sum =
          roles.insert(sum, {.role = node.role, .name = node.role.empty() ? "servers" : node.role});
    for (const auto& [fault, times] : node.faults) sum->faults[fault] += times;
    sum->connections += node.connections;
    sum->messages += node.messages;
    sum->exits += node.exits;
    sum->log_lines += node.log_lines;
  }
  return roles;
}

// What the runs have not exercised, whether or not that is a gap.
std::vector<std::string> notes_on(const TestEvidence& evidence) {
  std::vector<std::string> notes;
  const std::vector<NodeEvidence> roles = evidence_of_roles(evidence);
  const bool has_faults = std::ranges::any_of(
      evidence.nodes, [](const NodeEvidence& node) { return !node.faults.empty(); });
  const bool has_clients = std::ranges::any_of(evidence.nodes, &NodeEvidence::is_client);
  for (const NodeEvidence& role : roles) {
    if (has_faults && role.faults.empty()) notes.push_back("no fault struck " + role.name);
  }
  for (const NodeEvidence& node : evidence.nodes) {
    const bool could_serve = !node.is_client && (node.listens || !evidence.has_machines);
    if (!has_clients || !could_serve || node.connections + node.messages > 0) continue;
    notes.push_back(fmt::format("{}{} served nobody", node.name,
                                node.role.empty() ? "" : " (" + node.role + ")"));
  }
  for (const std::string& table : evidence.empty_tables)
    notes.push_back(fmt::format("the table {} was empty", table));
  for (const NodeEvidence& role : roles) {
    if (evidence.has_machines && role.log_lines == 0)
      notes.push_back(role.name + " logged nothing");
  }
  return notes;
}

Json node_evidence_json(const NodeEvidence& node, bool has_machines) {
  return {{"role", node.role},
          {"node", node.name},
          {"client", node.is_client},
          {"runs", node.runs},
          {"faults", to_json(Tally(node.faults.begin(), node.faults.end()))},
          {"connections", node.connections},
          {"messages", node.messages},
          {"exits", has_machines ? Json(node.exits) : Json()},
          {"log_lines", has_machines ? Json(node.log_lines) : Json()}};
}

// "kv: 6 faults, 85 connections, 2 exits, 12 lines of log"
std::string role_evidence_text(const NodeEvidence& role, bool has_machines) {
  std::string text = fmt::format("{}: {}", role.name, count_text(faults_on(role), "fault"));
  if (has_machines) text += ", " + count_text(role.connections, "connection");
  if (!has_machines || role.messages > 0) text += ", " + count_text(role.messages, "message");
  if (role.exits > 0) text += ", " + count_text(role.exits, "exit");
  if (role.log_lines > 0) text += ", " + count_text(role.log_lines, "log line");
  return text;
}

}  // namespace

Json evidence_json(const Hunt& hunt) {
  Json scenarios = Json::array();
  for (size_t i = 0; i < std::min(hunt.selections.size(), hunt.result.scenarios.size()); ++i) {
    const TestEvidence evidence = evidence_in(decode_evidence(hunt.result.scenarios[i].gap_signs));
    if (evidence.nodes.empty()) continue;
    Json nodes = Json::array();
    for (const NodeEvidence& node : evidence.nodes)
      nodes.push_back(node_evidence_json(node, evidence.has_machines));
    Json names = Json::array();
    for (const auto& [name, asked] : evidence.unresolved_names)
      names.push_back({{"name", name}, {"roles", asked.roles}, {"look_ups", asked.look_ups}});
    scenarios.push_back({{"scenario", hunt.selections[i].scenario.name},
                         {"nodes", std::move(nodes)},
                         {"writes", evidence.writes},
                         {"reads", evidence.reads},
                         {"read_back", evidence.read_back},
                         {"unknown", evidence.unknown},
                         {"unknown_error", evidence.unknown_error},
                         {"unknown_error_count", evidence.unknown_error_count},
                         {"unresolved_names", std::move(names)},
                         {"empty_tables", evidence.empty_tables},
                         {"doubts", evidence.doubts},
                         {"no_chance", evidence.no_chance},
                         {"unreached", evidence.unreached},
                         {"functions", evidence.struck_functions},
                         {"longest_partition_ms", evidence.longest_partition_ms},
                         {"failovers", evidence.failovers.seen},
                         {"slowest_failover_ms", evidence.failovers.slowest.length.count()},
                         {"notes", notes_on(evidence)}});
  }
  return scenarios;
}

void add_evidence(Page& page, const Hunt& hunt, bool details) {
  if (std::ranges::any_of(hunt.result.findings, tells_of_a_bug)) return;
  const TestEvidence evidence = evidence_in(decode_evidence(hunt.result.totals().gap_signs));
  if (evidence.nodes.empty()) return;
  std::vector<std::string> roles;
  for (const NodeEvidence& role : evidence_of_roles(evidence))
    roles.push_back(role_evidence_text(role, evidence.has_machines));
  for (size_t i = 0; details && i < roles.size(); ++i)
    page.item(i == 0 ? "evidence" : "", roles[i]);
  if (evidence.writes > 0) {
    page.item("read back", fmt::format("{} of {}, after a fault", count_text(evidence.read_back),
                                       count_text(evidence.writes, "write")));
  }
  if (const std::string text = failovers_in_words(evidence.failovers); !text.empty())
    page.item("failovers", text);
  if (const TextCounts& functions = evidence.struck_functions; !functions.empty()) {
    page.item("functions", fmt::format("{} began as a thread entered one of {}",
                                       count_text(total_of(functions), "fault"),
                                       count_text(functions.size(), "function")));
  }
  if (const uint64_t ms = evidence.longest_partition_ms; ms > 0 && details)
    page.item("partitions", fmt::format("the longest between asked replicas lasted {}.{} s",
                                        ms / 1000, ms % 1000 / 100));
  if (evidence.unknown > 0 && details) {
    std::string text = count_text(evidence.unknown, "operation");
    if (evidence.unknown_error_count > 0)
      text += fmt::format("; {}x {}", evidence.unknown_error_count, evidence.unknown_error);
    page.item("unknown", cut(plain(text), kEvidenceColumns));
  }
  std::vector<std::string> names;
  for (const auto& [name, asked] : evidence.unresolved_names) {
    names.push_back(plain(fmt::format("{} (for {})", name, join_with(asked.roles, ", "))));
  }
  if (!names.empty()) page.item("unresolved", list_text(names, kEvidenceColumns));
  if (const std::vector<std::string> notes = notes_on(evidence); !notes.empty())
    page.item("notes", list_text(notes, 2 * kEvidenceColumns));
  for (size_t i = 0; i < std::min(hunt.selections.size(), hunt.result.scenarios.size()); ++i) {
    const std::string name =
        hunt.selections.size() == 1 ? "" : hunt.selections[i].scenario.name + ": ";
    const TestEvidence own = evidence_in(decode_evidence(hunt.result.scenarios[i].gap_signs));
    if (!own.no_chance.empty())
      page.item("no chance", plain(name + join_with(own.no_chance, "; ")));
    if (!own.unreached.empty()) page.item("unreached", plain(name + unreached_in_words(own)));
    for (const std::string& doubt : own.doubts) page.item("doubt", plain(name + doubt));
  }
}

}  // namespace seedbed
