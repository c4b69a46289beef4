// The promises of Raft, each as a checker over the events of a run (figure 3.2 of the dissertation,
// and the durability that it takes for granted).
//
// White-box invariants look at the messages that left and at the bytes on the simulated disks, so
// they fire at the first wrong step; what a server says of itself is used only where it cannot be
// known otherwise (its role, what it commits and applies). Black-box guarantees look at clients
// alone.
//
// Those that look at the disks take a view of them, which they may share with others.
#pragma once

#include <memory>
#include <vector>

#include "protocols/raft/checks/promises.h"
#include "protocols/raft/checks/server_logs.h"
#include "protocols/raft/checks/standstill.h"
#include "protocols/raft/core/raft.h"
#include "protocols/raft/kv/kv.h"
#include "sim/check/checker.h"

namespace seedbed::raft {

// invariants_votes.cc
std::unique_ptr<Checker> make_election_safety();
std::unique_ptr<Checker> make_elected_by_quorum(const std::vector<NodeId>& founders);
std::unique_ptr<Checker> make_vote_once();
std::unique_ptr<Checker> make_vote_durable(std::shared_ptr<ServerLogs> logs);

// invariants_roles.cc
std::unique_ptr<Checker> make_term_mono(std::shared_ptr<ServerLogs> logs);
std::unique_ptr<Checker> make_leader_append_only(std::shared_ptr<ServerLogs> logs);
std::unique_ptr<Checker> make_commit_mono();
std::unique_ptr<Checker> make_role_changes();
std::unique_ptr<Checker> make_term_begins();

// invariants_transfer.cc
std::unique_ptr<Checker> make_transfer_quiet();

// invariants_log.cc
std::unique_ptr<Checker> make_log_matching(std::shared_ptr<ServerLogs> logs);
std::unique_ptr<Checker> make_ack_durable(std::shared_ptr<ServerLogs> logs);

// invariants_commit.cc
std::unique_ptr<Checker> make_commit_quorum_durable(std::shared_ptr<ServerLogs> logs,
                                                    const std::vector<NodeId>& founders);
std::unique_ptr<Checker> make_commit_term_rule();
std::unique_ptr<Checker> make_leader_completeness(std::shared_ptr<ServerLogs> logs);

// invariants_apply.cc
std::unique_ptr<Checker> make_state_machine_safety();
std::unique_ptr<Checker> make_deterministic_apply();
std::unique_ptr<Checker> make_exactly_once();

// log_time.cc. `drift_ppm`: how much faster clocks may run than true time.
std::unique_ptr<Checker> make_log_time(int64_t drift_ppm);

// sessions.cc
std::unique_ptr<Checker> make_session_lasts(const KvLimits& limits);

// invariants_snapshots.cc
std::unique_ptr<Checker> make_snapshot_ok(std::shared_ptr<ServerLogs> logs,
                                          const std::vector<NodeId>& founders,
                                          const KvLimits& limits);

// pieces.cc
std::unique_ptr<Checker> make_one_piece_at_a_time(Duration heartbeat_interval);

// invariants_membership.cc
std::unique_ptr<Checker> make_config_overlap(std::shared_ptr<ServerLogs> logs,
                                             const std::vector<NodeId>& servers,
                                             const std::vector<NodeId>& founders);
std::unique_ptr<Checker> make_config_rollback(std::shared_ptr<ServerLogs> logs,
                                              const std::vector<NodeId>& founders);
std::unique_ptr<Checker> make_config_steps(const std::vector<NodeId>& founders);

// queries.cc
std::unique_ptr<Checker> make_query_index();
std::unique_ptr<Checker> make_query_confirmed(const std::vector<NodeId>& founders,
                                              std::shared_ptr<Promises> promises);

// leases.cc. `lasts`: how long, at least, a voter keeps what it has promised.
std::unique_ptr<Checker> make_promise_kept(Duration lasts, std::shared_ptr<Promises> promises);
std::unique_ptr<Checker> make_lease_backed(const LeaseTerms& terms,
                                           const std::vector<NodeId>& founders,
                                           std::shared_ptr<Promises> promises);
std::unique_ptr<Checker> make_lease_exclusion();

// invariants_liveness.cc. Where links stay lost for good and no leader can stay for it, both end as
// the weakness RAFT-L1 (invariants_standstill.h).
struct LivenessOptions {
  std::vector<NodeId> servers;
  std::vector<NodeId> founders;  // those of them who begin the cluster, as voters
  std::vector<NodeId> clients;
  Safeguards safeguards;
  Duration election_timeout{};  // the shortest that a server waits; the longest is twice that
  Duration time_to_apply{};     // what somebody has applied (due_entries.h)
  Duration bound{};             // from the end of the faults until every client is served
  Duration patience{};          // Setup::patience
};
std::unique_ptr<Checker> make_progress(const LivenessOptions& options,
                                       std::shared_ptr<ServerLogs> logs);
std::unique_ptr<Checker> make_stable_leader(const LivenessOptions& options,
                                            std::shared_ptr<ServerLogs> logs);

// invariants_clients.cc. What clients number in their sessions: their operations, or the commands
// of which they need several for each.
enum class Numbering : uint8_t { kOperations, kCommands };
std::unique_ptr<Checker> make_acknowledged_is_durable(std::shared_ptr<ServerLogs> logs,
                                                      const std::vector<NodeId>& founders,
                                                      Numbering numbering);

// agreement.cc. `grace`: how long everybody has to apply what somebody did (due_entries.h).
std::unique_ptr<Checker> make_replicas_agree(const std::vector<NodeId>& founders, Duration grace,
                                             Duration settle = {});

// A server starts with the term, vote, log and snapshot that are on its disk. Needs check_recovery.
// Evaluates starts.
std::unique_ptr<Checker> make_log_recovered(std::shared_ptr<ServerLogs> logs);

// Requests are executed and refused as KvModel predicts (kv_model.h). `founded` is the version with
// which the cluster began. Evaluates entries.
std::unique_ptr<Checker> make_results_follow_rules(const KvLimits& limits, KvVersion founded);

}  // namespace seedbed::raft
