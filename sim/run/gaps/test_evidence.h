// TestEvidence: what a report says about the RunEvidence of one run or of any number of them.
//
//   const TestEvidence evidence = evidence_in(decode_evidence(totals.gap_signs));
//   for (const NodeEvidence& node : evidence.nodes) print(node.name, node.connections);
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "sim/fault/fault_plan.h"
#include "sim/run/gaps/gaps.h"

namespace seedbed {

struct NodeEvidence {
  std::string role;  // empty in a scenario without roles, and for a built-in client
  std::string name;
  bool is_client = false;
  uint64_t runs = 0;                            // in which it took part
  std::map<std::string, uint64_t> faults = {};  // that struck it
  bool listens = false;                         // on a port, in some run
  uint64_t connections = 0;                     // that it accepted from other nodes
  uint64_t messages = 0;                        // that it received as datagrams, or on stdin
  uint64_t exits = 0;                           // of its program, by itself
  uint64_t log_lines = 0;                       // without Seedbed's notes
};

struct UnresolvedName {
  std::set<std::string> roles;  // that asked for it
  uint64_t look_ups = 0;
};

struct TestEvidence {
  std::vector<NodeEvidence> nodes;  // the servers first; empty without programs
  // True for real servers. Otherwise no node has connections, and exits and logs are not counted.
  bool has_machines = false;
  uint64_t writes = 0;  // see WriteCounts
  uint64_t reads = 0;
  uint64_t read_back = 0;
  uint64_t unknown = 0;       // operations that ended so
  std::string unknown_error;  // the commonest; empty if none recorded an error
  uint64_t unknown_error_count = 0;
  std::map<std::string, UnresolvedName> unresolved_names;
  std::vector<std::string> empty_tables;  // in every run in which a query read them
  std::vector<std::string> doubts;        // sentences; see sim/programs/checks/doubts.h
  std::vector<std::string> no_chance;     // phrases; see sim/programs/checks/situations.h
  std::vector<std::string> unreached;     // assertions of checkers
  uint64_t longest_partition_ms = 0;      // between servers of which both were asked
  FailoverCounts failovers;
  TextCounts struck_functions;
};

TestEvidence evidence_in(const RunEvidence& counts);

// True if a `leader` command, or the answers of the servers, have shown who leads.
bool knows_leader(const FailoverCounts& counts);
// "3 seen; the slowest took 31.2 s". Empty if no role has replicas, or if there is nothing to say.
std::string failovers_in_words(const FailoverCounts& counts);

// "the checker's assertion "a"", for evidence with unreached assertions.
std::string unreached_in_words(const TestEvidence& evidence);

// The gaps that follow from the evidence, also those that the scenario declares.
std::vector<Gap> gaps_of_evidence(const run::Scenario& data, const GapEvidence& evidence);

// The record of `node` in `evidence`, which is made if there is none.
NodeCounts& counts_of_node(RunEvidence& evidence, const Setup& setup, NodeId node);

// Adds the nodes that the faults of `applied` have struck beside their first target, which is the
// only one that events name.
void count_further_targets(const Setup& setup, const FaultPlan& applied, RunEvidence& evidence);

}  // namespace seedbed
