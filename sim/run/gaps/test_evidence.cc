#include "sim/run/gaps/test_evidence.h"

#include <algorithm>
#include <cstdlib>
#include <tuple>

#include "sim/fault/catalogue.h"
#include "sim/run/plan/nodes.h"
#include "sim/run/roles/program_roles.h"

namespace seedbed {
namespace {

NodeEvidence evidence_of_node(const SignTable& signs, NodeEvidence node) {
  const auto count = [&](GapSign sign) { return signs.count(sign, node.role, node.name); };
  node.listens = count(GapSign::kListens) > 0;
  node.connections = count(GapSign::kConnections);
  node.messages = count(GapSign::kMessages);
  node.exits = count(GapSign::kExits);
  node.log_lines = count(GapSign::kLogLines);
  const std::string prefix = node.name + " ";
  for (const auto& [detail, times] : signs.details(GapSign::kStruck, node.role)) {
    if (detail.starts_with(prefix)) node.faults[detail.substr(prefix.size())] += times;
  }
  return node;
}

std::vector<NodeEvidence> evidence_of_nodes(const SignTable& signs) {
  std::vector<NodeEvidence> nodes;
  for (const GapSign side : {GapSign::kServer, GapSign::kClient}) {
    for (const std::string& role : signs.subjects(side)) {
      for (const auto& [name, runs] : signs.details(side, role)) {
        nodes.push_back(evidence_of_node(
            signs,
            {.role = role, .name = name, .is_client = side == GapSign::kClient, .runs = runs}));
      }
    }
  }
  std::ranges::sort(nodes, {}, [](const NodeEvidence& node) {
    return std::tuple(node.is_client, node.name.size(), node.name, node.role);
  });
  return nodes;
}

// A fault of links has clients among its targets, which are only on the side of its servers. If it
// is aimed at clients, it strikes the servers at the other end too.
std::set<NodeId> nodes_struck_by(const Fault& fault, const std::vector<NodeId>& servers) {
  std::set<NodeId> struck;
  const auto add_servers = [&](const std::vector<NodeId>& nodes) {
    for (const NodeId node : nodes) {
      if (contains(servers, node)) struck.insert(node);
    }
  };
  add_servers(fault.targets);
  if (!struck.empty()) return struck;
  struck.insert(fault.targets.begin(), fault.targets.end());
  add_servers(fault.others);
  return struck;
}

}  // namespace

TestEvidence evidence_in(const Tally& signs) {
  const SignTable table(signs);
  TestEvidence evidence;
  evidence.nodes = evidence_of_nodes(table);
  evidence.has_machines = table.count(GapSign::kHasMachines) > 0;
  evidence.writes = table.count(GapSign::kWrites);
  evidence.reads = table.count(GapSign::kReads);
  evidence.read_back = table.count(GapSign::kReadBack);
  evidence.unknown = table.count(GapSign::kUnknown);
  std::tie(evidence.unknown_error, evidence.unknown_error_count) =
      commonest_text(table.details(GapSign::kUnknownError, ""));
  for (const std::string& name : table.subjects(GapSign::kUnresolved)) {
    UnresolvedName& unresolved = evidence.unresolved_names[name];
    for (const auto& [role, look_ups] : table.details(GapSign::kUnresolved, name)) {
      unresolved.roles.insert(role);
      unresolved.look_ups += look_ups;
    }
  }
  for (const std::string& name : table.subjects(GapSign::kEmptyTable)) {
    if (table.count(GapSign::kFilledTable, name) == 0) evidence.empty_tables.push_back(name);
  }
  for (const std::string& bug : table.subjects(GapSign::kNoChance)) {
    if (table.count(GapSign::kNoChance, bug) == table.count(GapSign::kSurveyedRun))
      evidence.no_chance.push_back(bug);
  }
  for (const std::string& ms : table.subjects(GapSign::kSeparatedMs))
    evidence.longest_partition_ms =
        std::max<uint64_t>(evidence.longest_partition_ms, std::strtoull(ms.c_str(), nullptr, 10));
  evidence.doubts = table.subjects(GapSign::kNearMatch);
  for (const std::string& doubt : table.subjects(GapSign::kDoubt)) {
    if (table.count(GapSign::kDoubt, doubt) == table.count(GapSign::kDoubtedRun))
      evidence.doubts.push_back(doubt);
  }
  return evidence;
}

std::string sign_of_node(GapSign sign, const Setup& setup, NodeId node, std::string_view fault) {
  const run::Role* role = role_of(*setup.scenario, node);
  std::string detail = name_in_run(setup, node);
  if (!fault.empty()) (detail += ' ') += fault;
  return gap_sign(sign, role == nullptr ? std::string_view() : role->name(), detail);
}

void count_further_targets(const Setup& setup, const FaultPlan& applied, Tally& signs) {
  if (!names_programs(*setup.scenario)) return;
  std::map<std::string, uint64_t> counts;
  for (const Fault& fault : applied.faults) {
    if (fault.targets.empty()) continue;  // it was aimed at the leader
    for (const NodeId node : nodes_struck_by(fault, setup.servers)) {
      if (node != fault.targets.front())
        ++counts[sign_of_node(GapSign::kStruck, setup, node, info(fault.kind).name)];
    }
  }
  signs.insert(signs.end(), counts.begin(), counts.end());
}

}  // namespace seedbed
