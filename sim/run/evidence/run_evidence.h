// RunEvidence: what runs of programs have done, and what their checks could see. It adds up, so it
// describes one run or any number of them. Gaps, controls and a hunt's report are derived from it.
//
//   RunEvidence evidence;
//   ++evidence.operations["write"].tried;
//   evidence.roles["db"].nodes["n1"].connections += 3;
//
// A new kind of evidence is a field here and a row in evidence_codec.cc. A field is a count, a sum
// of milliseconds, a LongestTime, a record of those, or a map of any of them by a name or an enum.
// A count whose name ends in `runs` is 0 or 1 for one run. A count of 0 says nothing, because the
// stores of earlier releases lack the newer fields.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

namespace seedbed {

template <class Record>
using ByName = std::map<std::string, Record>;
// How often each text occurred.
using TextCounts = ByName<uint64_t>;

inline uint64_t total_of(const TextCounts& counts) {
  uint64_t total = 0;
  for (const auto& [text, count] : counts) total += count;
  return total;
}

// The record of that name, or an empty one.
template <class Record>
Record record_named(const ByName<Record>& records, const std::string& name) {
  const auto found = records.find(name);
  return found == records.end() ? Record() : found->second;
}

// The sum of two of these is the longer one.
struct LongestTime {
  std::chrono::milliseconds length{};

  bool operator==(const LongestTime&) const = default;
};

// The operations of one kind, such as "write".
struct OperationKindCounts {
  uint64_t tried = 0;
  uint64_t ok = 0;
  TextCounts errors;  // the commonest error of each run in which none ended ok

  bool operator==(const OperationKindCounts&) const = default;
};

// What became of recorded writes (sim/programs/checks/write_signs.h).
struct WriteCounts {
  uint64_t acknowledged = 0;
  uint64_t reads = 0;       // ok operations whose result could contradict a write
  uint64_t read_back = 0;   // writes that such an operation followed, with a fault in between
  uint64_t ok_cut_off = 0;  // ok operations of clients that could reach no server
  // Only runs with a `restored_disk` have the rest.
  uint64_t rolled_back = 0;        // acknowledged writes that it destroyed
  TextCounts unanswered_reads;     // those after it, under the commonest error of their run
  uint64_t ok_after_rollback = 0;  // ok operations that began after the last one
  // When the last write and the last operation began, from the origin. Read them of one run only.
  std::optional<std::chrono::milliseconds> last_write;
  std::optional<std::chrono::milliseconds> last_operation;

  bool operator==(const WriteCounts&) const = default;
};

struct NodeCounts {
  uint64_t server_runs = 0;
  uint64_t client_runs = 0;
  uint64_t listening_runs = 0;  // in which it listened on a port
  TextCounts faults;            // that struck it, by kind
  uint64_t connections = 0;     // that it accepted from other nodes
  uint64_t messages = 0;        // that it received as datagrams, or on stdin
  uint64_t exits = 0;           // of its program, by itself
  uint64_t log_lines = 0;       // that its programs printed

  bool operator==(const NodeCounts&) const = default;
};

// A role logged a line that the author of a pattern has probably meant, and that is no finding.
struct NearMatchCounts {
  uint64_t literal_runs = 0;   // the line has the pattern's text, which the pattern does not match
  TextCounts other_role_runs;  // the pattern matches, but searches only the log of this other role

  bool operator==(const NearMatchCounts&) const = default;
};

struct RoleCounts {
  ByName<NodeCounts> nodes;
  uint64_t clients_left = 0;   // before their final turns
  uint64_t turns_taken = 0;    // normal turns of its clients
  uint64_t turns_skipped = 0;  // because the client was busy
  TextCounts sending_runs;     // in which it sent anything, by the role of the receiver
  TextCounts exit_loops;       // nodes that only ever failed, by their last failure
  uint64_t storing_runs = 0;   // in which it wrote to its disk after a write had begun
  uint64_t judges = 0;         // checks that saw its records, its log or its tables
  // The patterns of never_logged. Those under the empty role search the logs of all roles.
  uint64_t log_patterns = 0;
  uint64_t note_patterns = 0;            // that are about the notes which Seedbed adds to logs
  ByName<NearMatchCounts> near_matches;  // by pattern

  bool operator==(const RoleCounts&) const = default;
};

// A name that did not resolve.
struct HostNameCounts {
  TextCounts look_ups;       // by role
  uint64_t needed_runs = 0;  // in which the look-ups were no routine of a start

  bool operator==(const HostNameCounts&) const = default;
};

// Files that are not on the simulated disk, and that a server read after a power cut. A run names
// one file for each role.
struct OutsideFiles {
  TextCounts without_role;
  ByName<TextCounts> by_role;

  bool operator==(const OutsideFiles&) const = default;
};

// A command on which a fault depends is a dose's `command`, or a role's `leader`.
enum class CommandUse : uint8_t { kFault, kLeader };

struct CommandCounts {
  uint64_t successful_runs = 0;
  // The weights of its failures in the other runs (sim/run/gaps/fault_commands.cc): by how it
  // ended, such as "exited with status 1", and then by its last line of output.
  ByName<TextCounts> failures;

  bool operator==(const CommandCounts&) const = default;
};

// The faults of one kind.
struct FaultCounts {
  uint64_t due_in_setup = 0;               // they were due before the set-up was over
  std::chrono::milliseconds setup_time{};  // the length of the set-up, once for each of those
  std::map<CommandUse, ByName<CommandCounts>> commands;

  bool operator==(const FaultCounts&) const = default;
};

// The last two are counted by the list of the query's tables, as a report shows it.
struct QueryCounts {
  uint64_t declared = 0;  // the scenario has the query
  TextCounts blind;       // it filters tables that never had a row
  TextCounts seeing;      // its tables were examined, and that was not so; or it found a row

  bool operator==(const QueryCounts&) const = default;
};

// How often a query read a table without rows, and with some.
struct TableCounts {
  uint64_t empty = 0;
  uint64_t filled = 0;

  bool operator==(const TableCounts&) const = default;
};

// The runs that had each doubt (sim/programs/checks/doubts.h).
struct DoubtCounts {
  uint64_t examined_runs = 0;
  TextCounts unasked_replicas;       // no client asked this server: "n2 (db)"
  uint64_t constant_value_runs = 0;  // each client always wrote the same value
  uint64_t resultless_runs = 0;      // no operation had a result for the checker
  ByName<TextCounts> empty_results;  // by function, and by the only result that it had
  // Sentences from the stores of earlier releases, for which there is no field.
  TextCounts earlier_doubts;
  TextCounts earlier_near_matches;

  bool operator==(const DoubtCounts&) const = default;
};

// What must happen in a run before a kind of bug can show (sim/programs/checks/situations.h).
enum class Precondition : uint8_t {
  kRepeatedRequest,
  kFaultDuringOperation,
  kOverlappingWrites,
  kReadAfterPowerCut,
  kSeparatedReplicas,
  kReadOfStaleReplica,
};

struct PreconditionCounts {
  uint64_t examined_runs = 0;
  std::map<Precondition, uint64_t> unmet_runs;
  LongestTime longest_partition;  // between servers of which both were asked

  bool operator==(const PreconditionCounts&) const = default;
};

// Of the runs in which a role of real servers has replicas (sim/run/failover/leadership.h).
struct FailoverCounts {
  uint64_t examined_runs = 0;
  uint64_t leader_runs = 0;        // in which a leader was known
  uint64_t seen = 0;               // changes of the leader
  uint64_t strikes_at_leader = 0;  // or at the replicas in turn, if none was known
  LongestTime slowest;             // from a fault that waited until others had taken over
  uint64_t vain_wait_runs = 0;     // in which a fault met its limit instead
  LongestTime vain_wait;

  bool operator==(const FailoverCounts&) const = default;
};

struct RunEvidence {
  ByName<OperationKindCounts> operations;
  uint64_t unknown_operations = 0;
  TextCounts unknown_errors;      // those of them that had the commonest error of their run
  TextCounts omitted_operations;  // the runs of a varied workload that left out each
  // By the name of a checker's assertion: the runs whose checker has declared it, and reached it.
  TextCounts declared_by_checkers;
  TextCounts reached_by_checkers;
  WriteCounts writes;

  ByName<RoleCounts> roles;       // a node without a role is under the empty name
  uint64_t machine_runs = 0;      // in which listening, exits, logs and names were counted
  uint64_t contact_runs = 0;      // in which a client exchanged data with a server
  uint64_t contact_due_runs = 0;  // whose programs were made for that
  TextCounts refusing_addresses;  // the runs in which each refused clients, and served none
  ByName<HostNameCounts> unresolved_names;
  OutsideFiles outside_data;
  OutsideFiles private_data;  // of nodes that have no data directory
  ByName<FaultCounts> faults;
  TextCounts struck_functions;  // the faults that have begun in each

  uint64_t other_invariant_runs = 0;  // in which something else than patterns and queries judged
  ByName<QueryCounts> queries;
  ByName<TableCounts> tables;
  DoubtCounts doubts;
  PreconditionCounts preconditions;
  FailoverCounts failovers;

  bool operator==(const RunEvidence&) const = default;
};

}  // namespace seedbed
