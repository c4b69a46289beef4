#include "sim/run/gaps/test_evidence.h"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

#include "sim/core/join.h"
#include "sim/fault/catalogue.h"
#include "sim/run/plan/nodes.h"
#include "sim/run/roles/program_roles.h"

namespace seedbed {
namespace {

std::vector<NodeEvidence> evidence_of_nodes(const RunEvidence& evidence) {
  std::vector<NodeEvidence> nodes;
  for (const auto& [role, of_role] : evidence.roles) {
    for (const auto& [name, node] : of_role.nodes) {
      for (const bool is_client : {false, true}) {
        const uint64_t runs = is_client ? node.client_runs : node.server_runs;
        if (runs == 0) continue;
        nodes.push_back({.role = role,
                         .name = name,
                         .is_client = is_client,
                         .runs = runs,
                         .faults = node.faults,
                         .listens = node.listening_runs > 0,
                         .connections = node.connections,
                         .messages = node.messages,
                         .exits = node.exits,
                         .log_lines = node.log_lines});
      }
    }
  }
  std::ranges::sort(nodes, {}, [](const NodeEvidence& node) {
    return std::tuple(node.is_client, node.name.size(), node.name, node.role);
  });
  return nodes;
}

// The kind of bug that cannot show without `precondition`, and why.
std::string_view phrase_of_unmet(Precondition precondition) {
  switch (precondition) {
    case Precondition::kRepeatedRequest: return "duplicates (no request arrived twice)";
    case Precondition::kFaultDuringOperation: return "half-done work (no fault met an operation)";
    case Precondition::kOverlappingWrites:
      return "lost updates (no two writes of one key overlapped)";
    case Precondition::kReadAfterPowerCut:
      return "missing syncs (no power cut came between a write and a read)";
    case Precondition::kSeparatedReplicas:
      return "split brain (replicas were never separated while both were asked)";
    case Precondition::kReadOfStaleReplica:
      return "stale reads (no replica was read both before and after a write through another)";
  }
  return "unknown";
}

// A sentence for each near match that any run had.
std::set<std::string> near_match_sentences(const RunEvidence& evidence) {
  std::set<std::string> sentences;
  for (const auto& [sentence, runs] : evidence.doubts.earlier_near_matches)
    sentences.insert(sentence);
  for (const auto& [role, of_role] : evidence.roles) {
    for (const auto& [pattern, counts] : of_role.near_matches) {
      const std::string beginning = fmt::format("{} logged `{}`, but ", role, pattern);
      if (counts.literal_runs > 0)
        sentences.insert(beginning +
                         "as a regular expression that pattern does not match its own text");
      for (const auto& [other, runs] : counts.other_role_runs)
        sentences.insert(
            fmt::format("{}that pattern only searches the log of {}", beginning, other));
    }
  }
  return sentences;
}

// A sentence for each doubt that all examined runs had.
std::vector<std::string> doubt_sentences(const DoubtCounts& doubts) {
  TextCounts all = doubts.earlier_doubts;
  for (const auto& [replica, runs] : doubts.unasked_replicas)
    all[fmt::format("no client asked {}, so its answers were not checked", replica)] += runs;
  all["each client always writes the same value, so a stale read looks like a fresh one"] +=
      doubts.constant_value_runs;
  all["no operation has a result, so the checker sees nothing that a server answered"] +=
      doubts.resultless_runs;
  for (const auto& [function, results] : doubts.empty_results) {
    for (const auto& [result, runs] : results)
      all[fmt::format("every `{}` returned {}", function, result)] += runs;
  }
  std::vector<std::string> sentences;
  for (const auto& [sentence, runs] : all) {
    if (runs > 0 && runs == doubts.examined_runs) sentences.push_back(sentence);
  }
  return sentences;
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

TestEvidence evidence_in(const RunEvidence& counts) {
  TestEvidence evidence;
  evidence.nodes = evidence_of_nodes(counts);
  evidence.has_machines = counts.machine_runs > 0;
  evidence.writes = counts.writes.acknowledged;
  evidence.reads = counts.writes.reads;
  evidence.struck_functions = counts.struck_functions;
  evidence.read_back = counts.writes.read_back;
  evidence.unknown = counts.unknown_operations;
  std::tie(evidence.unknown_error, evidence.unknown_error_count) =
      commonest_text(counts.unknown_errors);
  for (const auto& [name, of_name] : counts.unresolved_names) {
    for (const auto& [role, look_ups] : of_name.look_ups) {
      UnresolvedName& unresolved = evidence.unresolved_names[name];
      unresolved.roles.insert(role);
      unresolved.look_ups += look_ups;
    }
  }
  for (const auto& [name, table] : counts.tables) {
    if (table.filled == 0) evidence.empty_tables.push_back(name);
  }
  for (const auto& [name, runs] : counts.declared_by_checkers) {
    if (!counts.reached_by_checkers.contains(name)) evidence.unreached.push_back(name);
  }
  const PreconditionCounts& preconditions = counts.preconditions;
  for (const auto& [precondition, runs] : preconditions.unmet_runs) {
    if (runs == preconditions.examined_runs)
      evidence.no_chance.emplace_back(phrase_of_unmet(precondition));
  }
  evidence.longest_partition_ms =
      static_cast<uint64_t>(preconditions.longest_partition.length.count());
  evidence.failovers = counts.failovers;
  for (const std::string& sentence : near_match_sentences(counts))
    evidence.doubts.push_back(sentence);
  for (std::string& sentence : doubt_sentences(counts.doubts))
    evidence.doubts.push_back(std::move(sentence));
  return evidence;
}

std::string unreached_in_words(const TestEvidence& evidence) {
  return fmt::format("the checker's assertion{} \"{}\"", evidence.unreached.size() > 1 ? "s" : "",
                     join_with(evidence.unreached, "\", \""));
}

// A few writes in a row at one server can make it look like a leader, so most runs decide.
bool knows_leader(const FailoverCounts& counts) {
  return counts.seen > 0 || 2 * counts.leader_runs > counts.examined_runs;
}

std::string failovers_in_words(const FailoverCounts& counts) {
  const auto seconds = [](const LongestTime& time) {
    return fmt::format("{}.{} s", time.length / 1s, time.length % 1s / 100ms);
  };
  std::string text;
  if (knows_leader(counts)) {
    text = counts.seen == 0 ? "none seen" : fmt::format("{} seen", counts.seen);
    if (counts.seen > 0 && counts.slowest.length > 0ms)
      text += "; the slowest took " + seconds(counts.slowest) + " until a write succeeded";
  } else if (counts.strikes_at_leader > 0) {
    text = fmt::format(
        "unknown without a `leader` command; the servers were struck in turn ({}x), and the others "
        "served again within {}",
        counts.strikes_at_leader, seconds(counts.slowest));
  }
  if (text.empty() || counts.vain_wait_runs == 0) return text;
  return fmt::format("{}; in {} of {} runs, no server took over within {}", text,
                     counts.vain_wait_runs, counts.examined_runs, seconds(counts.vain_wait));
}

NodeCounts& counts_of_node(RunEvidence& evidence, const Setup& setup, NodeId node) {
  const run::Role* role = role_of(*setup.scenario, node);
  return evidence.roles[role == nullptr ? "" : role->name()].nodes[name_in_run(setup, node)];
}

void count_further_targets(const Setup& setup, const FaultPlan& applied, RunEvidence& evidence) {
  for (const Fault& fault : applied.faults) {
    if (fault.targets.empty()) continue;  // it was aimed at the leader
    for (const NodeId node : nodes_struck_by(fault, setup.servers)) {
      if (node != fault.targets.front())
        ++counts_of_node(evidence, setup, node).faults[std::string(info(fault.kind).name)];
    }
  }
}

}  // namespace seedbed
