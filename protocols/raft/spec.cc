#include "protocols/raft/spec.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "protocols/raft/checks/coverage.h"
#include "protocols/raft/checks/divergence.h"
#include "protocols/raft/checks/due_state.h"
#include "protocols/raft/checks/invariants.h"
#include "protocols/raft/client/client.h"
#include "protocols/raft/raft.pb.h"
#include "protocols/raft/server/occasion_table.h"
#include "protocols/raft/server/replica.h"
#include "protocols/raft/spec_options.h"
#include "protocols/raft/spec_scans.h"
#include "protocols/raft/spec_transactions.h"
#include "protocols/raft/words.h"
#include "sim/check/payload.h"
#include "sim/check/replicas/coherence.h"
#include "sim/check/replicas/work_meter.h"
#include "sim/run/defaults.h"
#include "sim/run/options.h"
#include "sim/run/plan/phases.h"
#include "sim/run/recovery_check.h"
#include "sim/run/scenario.pb.h"
#include "sim/run/standard_checks.h"

namespace seedbed::raft {
namespace {

Duration ms(int64_t count) { return std::chrono::milliseconds(count); }

// Who begins the cluster.
std::vector<NodeId> founders(const Setup& setup) {
  const auto count = static_cast<size_t>(setup.options_as<wire::Options>().founders());
  std::vector<NodeId> servers = setup.servers;
  if (count > 0 && count < servers.size()) servers.resize(count);
  return servers;
}

// True if removing `server` would make a founder of a server that is to join later.
bool is_needed_founder(const Setup& setup, NodeId server) {
  const std::vector<NodeId> first = founders(setup);
  return first.size() < setup.servers.size() &&
         std::find(first.begin(), first.end(), server) != first.end();
}

// So many of them may be lost, at any time.
uint32_t spare_voters(const Setup& setup) {
  return static_cast<uint32_t>((founders(setup).size() - 1) / 2);
}

KvLimits kv_limits(const wire::Options& options) {
  KvLimits limits;
  if (options.session_timeout_ms() > 0) limits.session_timeout = ms(options.session_timeout_ms());
  if (options.max_sessions() > 0) limits.sessions = static_cast<uint64_t>(options.max_sessions());
  if (options.max_value_bytes() > 0) {
    limits.value_bytes = static_cast<uint64_t>(options.max_value_bytes());
  }
  return limits;
}

RaftClientOptions client_options(const Setup& setup) {
  const auto& options = setup.options_as<wire::Options>();
  return {.timeout = ms(options.request_timeout_ms()),
          .reads = options.reads(),
          // Three, so that one may be lost.
          .keep_alive = ms(options.session_timeout_ms()) / 3};
}

// The releases that servers may be of, by the last version they know; those of a cluster begin
// together.
constexpr std::string_view kRelease1 = "1";

KvVersion founding_version(const Setup& setup) {
  return setup.start_version == kRelease1 ? KvVersion::k1 : kLatestVersion;
}

// What leases rest on, if there are any.
std::optional<LeaseTerms> lease_terms(const wire::Options& options) {
  if (!options.has_lease_drift_ppm()) return std::nullopt;
  return LeaseTerms{.promise = ms(options.election_timeout_ms()),
                    .drift_ppm = options.lease_drift_ppm()};
}

// How long a promise lasts at least, if the fastest clock times it and the slowest one measures it.
// PromiseKept must not take this from Rules, which it judges.
Duration shortest_promise(const LeaseTerms& terms) {
  constexpr int64_t kExactRatePpm = 1'000'000;
  return terms.promise / (kExactRatePpm + terms.drift_ppm) * (kExactRatePpm - terms.drift_ppm);
}

ReplicaOptions replica_options(const Setup& setup, KvVersion known) {
  const auto& options = setup.options_as<wire::Options>();
  ReplicaOptions replica;
  replica.config.voters = founders(setup);
  replica.config.least_voters = 2 * spare_voters(setup) + 1;
  replica.config.election_timeout = ms(options.election_timeout_ms());
  replica.config.heartbeat_interval = ms(options.heartbeat_interval_ms());
  replica.config.pre_vote = !options.no_pre_vote();
  replica.config.check_quorum = !options.no_check_quorum();
  replica.config.clamp_heartbeats = !options.unclamped_heartbeats();
  replica.config.max_message_bytes = static_cast<uint64_t>(options.max_batch_bytes());
  replica.config.window.messages = static_cast<uint64_t>(options.max_inflight());
  replica.config.single_server_changes = options.single_server_changes();
  replica.config.trailing_entries = static_cast<uint64_t>(options.trailing_entries());
  replica.config.snapshot_chunk_bytes = static_cast<uint64_t>(options.snapshot_chunk_bytes());
  replica.snapshot_entries = static_cast<uint64_t>(options.snapshot_entries());
  replica.config.lease = lease_terms(options);
  const Mutant mutant = find_mutant(setup.mutant).value_or(Mutant::kNone);
  replica.rules = Rules(mutant);
  replica.kv_rules = KvRules(mutant);
  replica.limits = kv_limits(options);
  replica.twin = options.twin();
  replica.versions = {.founded = founding_version(setup), .known = known};
  replica.keep_version = options.keep_version();
  return replica;
}

// The one view of the disks for all checks of a run.
std::shared_ptr<ServerLogs> disks_of(const Setup& setup) {
  return setup.views->get<ServerLogs>(setup.servers);
}

// What voters have promised, for all checks of a run.
std::shared_ptr<Promises> promises_of(const Setup& setup) { return setup.views->get<Promises>(); }

// For a server to hear of an entry that another has applied, and to apply it, although somebody
// else has to be elected meanwhile: four of the longest election timeouts.
Duration time_to_apply(const Setup& setup) {
  return 4 * 2 * ms(setup.options_as<wire::Options>().election_timeout_ms());
}

Duration settle_time(const Setup& setup) {
  if (setup.scenario == nullptr) return {};
  return seedbed::settle_time(*setup.scenario);
}

LivenessOptions liveness_options(const Setup& setup) {
  const auto& options = setup.options_as<wire::Options>();
  return {.servers = setup.servers,
          .founders = founders(setup),
          .clients = setup.clients,
          .safeguards = {.pre_vote = !options.no_pre_vote(),
                         .check_quorum = !options.no_check_quorum()},
          .election_timeout = ms(options.election_timeout_ms()),
          .time_to_apply = time_to_apply(setup),
          .bound = setup.liveness_bound,
          .patience = setup.patience};
}

// What a server keeps in its memory, whatever becomes of disks.
bool rests_on_memory(std::string_view check) {
  return check == "CommitTermRule" || check == "CommitMono" || check == "TransferQuiet";
}

// All but the rules that a leader keeps in its memory rest on disks that keep what they confirmed:
// a voter that forgets its vote or its log may elect and commit anything (section 3.8).
void rest_on_assumptions(std::vector<CheckSpec>& specs) {
  for (CheckSpec& spec : specs) {
    if (!rests_on_memory(spec.name)) spec.assumes.push_back(Assumption::kDisksKeep);
    // Unless there are leases, nothing that servers promise is measured by clocks.
    const bool by_clocks = spec.name == "QueryIndex" || spec.name == "PromiseKept" ||
                           spec.name == "LeaseBacked" || spec.name == "LeaseExclusion" ||
                           spec.name == "LogTime";
    const bool liveness = spec.name == "Progress" || spec.name == "StableLeader";
    if (by_clocks || (spec.evidence == Evidence::kClients && !liveness)) {
      spec.assumes.push_back(Assumption::kClocksAgree);
    }
    if (liveness || spec.name == "ReplicasAgree") {
      spec.assumes.push_back(Assumption::kServersUp);
      // A server that is set back too late stops.
      spec.assumes.push_back(Assumption::kVersionsStay);
    }
  }
}

// What a server holds when it has applied an entry. A log is a single source.
void views_of(const TraceEvent& event, ReplicaViews* to) {
  const auto* applied = payload_as<wire::Applied>(event);
  if (applied == nullptr) return;
  to->push_back({.version = {{0, applied->entry().index()}}, .value = applied->state_hash()});
}

// `checker` compares hashes of states; its violations then name a key and both values.
std::unique_ptr<Checker> with_key_values(std::unique_ptr<Checker> checker, const Setup& setup) {
  const std::shared_ptr<ServerLogs> logs = disks_of(setup);
  const KvLimits limits = kv_limits(setup.options_as<wire::Options>());
  const auto follow = [logs](const TraceEvent& event) -> std::optional<HashedState> {
    if (event.kind == EventKind::kDurable) logs->follow(event);
    if (const auto* applied = payload_as<wire::Applied>(event)) {
      return HashedState{.index = applied->entry().index(), .hash = applied->state_hash()};
    }
    const auto* restored = payload_as<wire::Restored>(event);
    if (restored == nullptr) return std::nullopt;
    return HashedState{.index = restored->last().index(), .hash = restored->state_hash()};
  };
  const auto rebuild = [logs, limits](const HashedState& state, StateFields& fields) {
    const auto due = due_state(logs->contents(), state.index, state.hash, limits);
    if (!due || due->machine.state_hash() != state.hash) return false;
    due->machine.describe(fields);
    return true;
  };
  return name_differing_key(std::move(checker), {.follow = follow, .rebuild = rebuild});
}

// True if clients ask read-only queries that bypass the log.
bool has_queries(const Setup& setup) {
  if (setup.workload == kScans) return true;
  const bool commands_only = has_transactions(setup) && !is_optimistic(setup);
  return setup.options_as<wire::Options>().reads() != wire::READS_LOG && !commands_only;
}

// Of elections and the log.
std::vector<CheckSpec> checks_of_the_log() {
  return {
      {"ElectionSafety", "a term has at most one leader", Evidence::kWorld,
       [](const Setup&) { return make_election_safety(); }},
      {"ElectedByQuorum", "a leader has the votes of a quorum, given in its term", Evidence::kWorld,
       [](const Setup& setup) { return make_elected_by_quorum(founders(setup)); }},
      {"VoteOnce", "a server votes for at most one candidate in a term, crashes or not",
       Evidence::kWorld, [](const Setup&) { return make_vote_once(); }},
      {"VoteDurable", "a vote is on the voter's disk before it leaves", Evidence::kWorld,
       [](const Setup& setup) { return make_vote_durable(disks_of(setup)); }},
      {"TermMono", "the durable term never decreases, and the vote in a term never changes",
       Evidence::kWorld, [](const Setup& setup) { return make_term_mono(disks_of(setup)); }},
      {"RoleChanges",
       "within a term a server follows one leader at most, and does not lead again after it "
       "stepped down",
       Evidence::kWorld, [](const Setup&) { return make_role_changes(); }},
      {"TermBegins", "a new leader first appends a no-op entry of its own term", Evidence::kWorld,
       [](const Setup&) { return make_term_begins(); }},
      {"TransferQuiet", "a leader accepts no commands while it transfers its leadership",
       Evidence::kWorld, [](const Setup&) { return make_transfer_quiet(); }},
      {"LeaderAppendOnly", "a leader only appends to its log", Evidence::kWorld,
       [](const Setup& setup) { return make_leader_append_only(disks_of(setup)); }},
      {"LogMatching", "log matching: two logs that share an entry are identical up to it",
       Evidence::kWorld, [](const Setup& setup) { return make_log_matching(disks_of(setup)); }},
      {"AckDurable", "a follower acknowledges entries only when they are durable", Evidence::kWorld,
       [](const Setup& setup) { return make_ack_durable(disks_of(setup)); }},
      {"CommitQuorumDurable", "an entry is committed only when it is durable on a quorum",
       Evidence::kWorld,
       [](const Setup& setup) {
         return make_commit_quorum_durable(disks_of(setup), founders(setup));
       }},
      {"CommitTermRule",
       "a leader commits by counting replicas only entries of its own term (figure 3.8)",
       Evidence::kWorld, [](const Setup&) { return make_commit_term_rule(); }},
      {"CommitMono",
       "the commit index never decreases, never exceeds the log, and is never behind the applied "
       "index",
       Evidence::kWorld, [](const Setup&) { return make_commit_mono(); }},
      {"LeaderCompleteness",
       "leader completeness: a committed entry is in the log of every later leader",
       Evidence::kWorld,
       [](const Setup& setup) { return make_leader_completeness(disks_of(setup)); }},
      {"SnapshotOK",
       "a snapshot is the state after committed entries only, and replaces them in the log "
       "atomically",
       Evidence::kWorld,
       [](const Setup& setup) {
         return make_snapshot_ok(disks_of(setup), founders(setup),
                                 kv_limits(setup.options_as<wire::Options>()));
       }},
      {"OnePieceAtATime", "a chunk of a snapshot is sent once, and repeated only with a heartbeat",
       Evidence::kWorld,
       [](const Setup& setup) {
         return make_one_piece_at_a_time(
             ms(setup.options_as<wire::Options>().heartbeat_interval_ms()));
       }},
  };
}

// Of who belongs to the cluster, and of queries beside the log.
std::vector<CheckSpec> checks_of_members_and_queries() {
  return {
      {"ConfigOverlap", "any two quorums overlap, also while the membership changes",
       Evidence::kWorld,
       [](const Setup& setup) {
         return make_config_overlap(disks_of(setup), setup.servers, founders(setup));
       }},
      {"ConfigRollback", "a server uses the latest configuration in its log, committed or not",
       Evidence::kWorld,
       [](const Setup& setup) { return make_config_rollback(disks_of(setup), founders(setup)); }},
      {"ConfigSteps", "each configuration differs from the one before by one legal step",
       Evidence::kWorld, [](const Setup& setup) { return make_config_steps(founders(setup)); }},
      {"QueryIndex",
       "a read-only query sees everything that was committed when it arrived (ReadIndex)",
       Evidence::kWorld,
       [](const Setup& setup) { return has_queries(setup) ? make_query_index() : nullptr; }},
      {"QueryConfirmed",
       "without a lease, a query is answered only after a round of heartbeats that began after it "
       "arrived",
       Evidence::kWorld,
       [](const Setup& setup) -> std::unique_ptr<Checker> {
         const auto& options = setup.options_as<wire::Options>();
         if (!has_queries(setup) || lease_terms(options)) return nullptr;
         return make_query_confirmed(founders(setup), promises_of(setup));
       }},
      {"PromiseKept", "a voter that has promised a lease votes for nobody before it expires",
       Evidence::kWorld,
       [](const Setup& setup) -> std::unique_ptr<Checker> {
         const auto terms = lease_terms(setup.options_as<wire::Options>());
         if (!terms) return nullptr;
         return make_promise_kept(shortest_promise(*terms), promises_of(setup));
       }},
      {"LeaseBacked", "a leader's lease expires before the promises of its voters do",
       Evidence::kWorld,
       [](const Setup& setup) -> std::unique_ptr<Checker> {
         const auto terms = lease_terms(setup.options_as<wire::Options>());
         if (!terms || !has_queries(setup)) return nullptr;
         return make_lease_backed(*terms, founders(setup), promises_of(setup));
       }},
      {"LeaseExclusion",
       "while a leader answers reads under its lease, there is no leader of a later term",
       Evidence::kWorld,
       [](const Setup& setup) {
         const bool leases = setup.options_as<wire::Options>().has_lease_drift_ppm();
         return leases && has_queries(setup) ? make_lease_exclusion() : nullptr;
       }},
      {"DeterministicApply",
       "applying an entry is deterministic: every server gets the same result", Evidence::kWorld,
       [](const Setup& setup) {
         return setup.options_as<wire::Options>().twin() ? make_deterministic_apply() : nullptr;
       }},
  };
}

// Of the state machine, and what clients may rely on.
std::vector<CheckSpec> checks_of_the_machine() {
  return {
      {"StateMachineSafety", "all servers apply the same entries in the same order",
       Evidence::kWorld,
       [](const Setup& setup) { return with_key_values(make_state_machine_safety(), setup); }},
      {"Coherent",
       "servers that have applied the same entries have the same state, at every moment",
       Evidence::kWorld,
       [](const Setup& setup) {
         return with_key_values(
             std::make_unique<CoherenceChecker>("Coherent", Coherence{.views = views_of}), setup);
       }},
      {"LogTime", "timestamps in the log advance no faster than the clocks of the leaders",
       Evidence::kWorld,
       [](const Setup& setup) {
         const auto terms = lease_terms(setup.options_as<wire::Options>());
         return terms ? make_log_time(terms->drift_ppm) : nullptr;
       }},
      {"SessionLasts", "a session does not expire while its client uses it", Evidence::kWorld,
       [](const Setup& setup) {
         return make_session_lasts(kv_limits(setup.options_as<wire::Options>()));
       }},
      {"ExactlyOnce", "an operation is executed at most once, however often it is retried",
       Evidence::kWorld, [](const Setup&) { return make_exactly_once(); }},
      {"AcknowledgedIsDurable", "an acknowledged write is never lost", Evidence::kWorld,
       [](const Setup& setup) {
         return make_acknowledged_is_durable(
             disks_of(setup), founders(setup),
             is_optimistic(setup) ? Numbering::kCommands : Numbering::kOperations);
       }},
      linearizable_with_scans(),
      standard_check("Lists"),
      {"ReplicasAgree", "once the faults are over, all servers converge to the same state",
       Evidence::kWorld,
       [](const Setup& setup) {
         // Where links stay lost, StableLeader says who must have applied what.
         if (setup.options_as<wire::Options>().judge_stability()) return std::unique_ptr<Checker>();
         return metered(
             make_replicas_agree(founders(setup), time_to_apply(setup), settle_time(setup)),
             *setup.views);
       }},
      standard_check("Progress",
                     [](const Setup& setup, const MakeChecker&) {
                       return make_progress(liveness_options(setup), disks_of(setup));
                     }),
      {"StableLeader",
       "once the faults are over, one leader is elected and stays, and replicates its log to all "
       "whom it reaches",
       Evidence::kWorld,
       [](const Setup& setup) {
         const bool stability = setup.options_as<wire::Options>().judge_stability();
         return stability ? make_stable_leader(liveness_options(setup), disks_of(setup)) : nullptr;
       }},
  };
}

// Of scenarios with check_recovery, which pay for a closer look at the state of each server.
std::vector<CheckSpec> checks_of_state() {
  const auto enabled = [](const Setup& setup) {
    return setup.scenario != nullptr && setup.scenario->check_recovery();
  };
  return {
      recovery_check(),
      {"LogRecovered", "a server restarts with the term, vote, log and snapshot on its disk",
       Evidence::kWorld,
       [enabled](const Setup& setup) {
         return enabled(setup) ? make_log_recovered(disks_of(setup)) : nullptr;
       }},
      {"ResultsFollowRules",
       "a request is executed or refused as the rules for sessions and value sizes say",
       Evidence::kWorld,
       [enabled](const Setup& setup) -> std::unique_ptr<Checker> {
         if (!enabled(setup)) return nullptr;
         return make_results_follow_rules(kv_limits(setup.options_as<wire::Options>()),
                                          founding_version(setup));
       }},
  };
}

// These checks read messages between servers. With one server they would have nothing to evaluate,
// and make every run inconclusive.
void require_peers(std::vector<CheckSpec>& specs) {
  constexpr std::array<std::string_view, 9> kNeedPeers{
      "VoteOnce",    "VoteDurable", "TermBegins",   "AckDurable",        "QueryConfirmed",
      "PromiseKept", "LogTime",     "SessionLasts", "ResultsFollowRules"};
  for (CheckSpec& spec : specs) {
    if (std::find(kNeedPeers.begin(), kNeedPeers.end(), spec.name) == kNeedPeers.end()) continue;
    spec.make = [make = std::move(spec.make)](const Setup& setup) {
      const bool alone =
          setup.scenario != nullptr ? setup.scenario->servers() == 1 : setup.servers.size() == 1;
      return alone ? nullptr : make(setup);
    };
  }
}

std::vector<CheckSpec> checks() {
  std::vector<CheckSpec> specs =
      join_checks({checks_of_the_log(), checks_of_members_and_queries(), checks_of_the_machine(),
                   checks_of_transactions(), checks_of_state()});
  rest_on_assumptions(specs);
  require_peers(specs);
  return specs;
}

std::vector<ProbeSpec> probes() {
  std::vector<ProbeSpec> probes{
      {"leader crashed", "a leader lost power"},
      {"leader crashed between append and sync", "a leader lost power with an unsynced append"},
      {"leader paused", "a leader ran no code for a while"},
      {"torn tail recovered", "recovery truncated a torn record at the end of the log"},
      {"uncommitted suffix truncated",
       "a follower dropped entries that a new leader does not have"},
      {"retry deduplicated", "a repeated command was answered without executing it again"},
      {"session expired by log time",
       "a client's session ended, since by the time in the log it had been silent for too long"},
      {"deposed leader's late disk completion discarded",
       "a disk write of an earlier term completed, and was not acknowledged"},
      {"committed ahead of the leader's own disk",
       "an entry was committed before the leader's own write was durable"},
      {"vote refused after restart", "a restarted server remembered that it had voted"},
      {"leadership offered", "a leader was asked to hand over, and stopped taking commands"},
      {"election at the leader's word", "the chosen successor began an election at once"},
      {"change of membership begun", "a leader was asked to add, demote or remove a server"},
      {"configuration changed", "the server adopted a list of members"},
      {"joint consensus", "a configuration of two halves came into force on a server"},
      {"snapshot taken", "a server saved a snapshot of its own state to disk"},
      {"snapshot given up: no space", "the disk is full; the log and the last one stay"},
      {"later version waits for servers of the earlier one",
       "the leader has not yet heard from every member that it supports the later version"},
      {"later version in force", "a server applied the entry that activates the later version"},
      {"server of an earlier version not taken in",
       "it could not go on once the later is in force"},
      {"stopped: a version is in force that this release does not know",
       "a server was set back too late"},
      {"snapshot installed", "a leader's snapshot replaced a server's log and state"},
      {"query through the log", "a client's, like any other command"},
      {"query answered by lease", "without a round of heartbeats"},
      {"query answered by a follower", "from its own state, at the index that the leader gave"},
      {"message dropped: inbox full", "a server could not keep up"},
      {"refused to serve: the disk lost what it had confirmed", "recovery found corruption"},
      {"stopped: the disk failed", "a server ended itself, to recover from what its disk holds"},
  };
  for (const OccasionInfo& info : occasion_table()) {
    probes.push_back({.name = std::string(info.name.text()), .meaning = std::string(info.meaning)});
  }
  return probes;
}

std::vector<WeaknessSpec> weaknesses() {
  return {
      {"RAFT-A1",
       "a voter whose disk loses synced data may vote twice, and lose acknowledged entries",
       Assumption::kDisksKeep},
      {"RAFT-A2", "stale reads under a lease if clocks drift more than declared",
       Assumption::kClocksAgree},
      {"RAFT-L1", "no stable leader while links between servers stay down", std::nullopt},
      {"RAFT-W1", "lost updates: clients read and then write without a compare-and-set",
       std::nullopt},
  };
}

std::optional<bool> leads(const TraceEvent& event) {
  const auto* change = payload_as<wire::RoleChanged>(event);
  if (change == nullptr) return std::nullopt;
  return static_cast<Role>(change->role()) == Role::kLeader;
}

std::string caption(const TraceEvent& event) {
  if (const auto* change = payload_if<wire::RoleChanged>(event)) {
    switch (static_cast<Role>(change->role())) {
      case Role::kLeader: return fmt::format("LEADER t{}", change->term());
      case Role::kCandidate: return fmt::format("candidate t{}", change->term());
      case Role::kPreCandidate: return {};
      case Role::kFollower: return {};
    }
  }
  if (const auto* advance = payload_if<wire::CommitAdvanced>(event)) {
    return fmt::format("commit {}", advance->through().index());
  }
  return {};
}

std::vector<ContinuationSpec> continuations() {
  return {{"ReplicasAgree", "the leader's heartbeat timer (options.heartbeat_interval_ms)",
           "AppendEntries"}};
}

}  // namespace

ProtocolSpec spec() {
  ProtocolSpec spec;
  spec.name = "raft";
  spec.summary = "consensus: a replicated log under a key-value store";
  spec.ends_by_progress = true;
  spec.continuations = continuations();
  declare_options<wire::Options, option_specs>(spec);
  spec.objects_to = objection_to;
  spec.unmet_timing = unmet_timing;
  spec.needs_server = is_needed_founder;
  spec.workloads = {"register", "lookup", "append", "list_append", "registers",
                    "bank",     "books",  "orders", "scans"};
  spec.own_workloads = {scans_workload()};
  spec.survives = [](const Setup& setup) {
    Tolerance tolerance{.servers_down = spare_voters(setup),
                        .survives_power_loss = true,
                        .clock_drift_ppm = 1'000'000,
                        .clock_error = 24h,
                        .judges_lost_links = true};
    // Nothing but leases is measured by clocks.
    const auto& options = setup.options_as<wire::Options>();
    tolerance.goes_back = options.keep_version() && founding_version(setup) != kLatestVersion;
    if (options.has_lease_drift_ppm()) tolerance.clock_drift_ppm = options.lease_drift_ppm();
    return tolerance;
  };
  spec.make_process = [](Env& env, const Setup& setup) {
    return std::make_unique<Replica>(env, replica_options(setup, kLatestVersion));
  };
  spec.earlier = {{std::string(kRelease1),
                   "commands have no time in the log, so that sessions do not expire; snapshots of "
                   "another format",
                   [](Env& env, const Setup& setup) {
                     return std::make_unique<Replica>(env, replica_options(setup, KvVersion::k1));
                   }}};
  spec.make_client = [](Env& env, const Setup& setup) -> std::unique_ptr<Client> {
    const RaftClientOptions options = client_options(setup);
    if (setup.workload == kScans) return make_scanning_client(env, setup, options);
    if (is_optimistic(setup)) return make_optimistic_client(env, setup, options);
    return std::make_unique<RaftClient>(env, setup.servers, options);
  };
  spec.entry_servers = [](const Setup& setup, const Operation&) {
    return is_optimistic(setup) ? std::vector<NodeId>() : setup.servers;
  };
  spec.checks = checks();
  spec.guarantees = {
      {Guarantee::kCoherence,
       {"Coherent", "StateMachineSafety", "LogMatching", "ReplicasAgree"},
       ""},
      {Guarantee::kIsolation,
       {"Linearizable", "Lists", "StrictSerializable", "Conservation", "Books", "Orders"},
       ""},
      {Guarantee::kDurability, {"AcknowledgedIsDurable", "CommitQuorumDurable"}, ""}};
  spec.mutants = mutant_specs(mutants());
  spec.probes = probes();
  spec.weaknesses = weaknesses();
  spec.make_coverage = [](const Setup&, std::function<void(std::string_view)> reached) {
    return std::make_unique<RaftCoverage>(std::move(reached));
  };
  spec.orders = {std::string(kTransferLeadership), std::string(kAddServer),
                 std::string(kDemoteServer), std::string(kRemoveServer), std::string(kTimeOut)};
  spec.leads = leads;
  spec.caption = caption;
  spec.content = content;
  return spec;
}

}  // namespace seedbed::raft
