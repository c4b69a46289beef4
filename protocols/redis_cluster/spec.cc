#include "protocols/redis_cluster/spec.h"

#include <fmt/format.h>

#include <chrono>
#include <optional>
#include <utility>

#include "protocols/redis_cluster/checks/checks.h"
#include "protocols/redis_cluster/client.h"
#include "protocols/redis_cluster/listener.h"
#include "protocols/redis_cluster/server.h"
#include "protocols/redis_cluster/spec_console.h"
#include "protocols/redis_cluster/spec_workloads.h"
#include "protocols/redis_cluster/words.h"
#include "sim/run/options.h"
#include "sim/run/progress/timing.h"
#include "sim/run/standard_checks.h"

namespace seedbed::redis_cluster {
namespace {

constexpr size_t kMaxServers = 100;

std::vector<OptionSpec> option_specs() {
  return {
      {"masters", "servers that begin as masters; the others replicate them", 1, kMaxServers, 3},
      {"node_timeout_ms", "NODE_TIMEOUT, in milliseconds", 100, 60'000, 500},
      {"election_delay_ms", "least wait before an election, in milliseconds; Redis: 500", 1, 5000,
       100},
      {.name = "require_full_coverage",
       .meaning = "a node refuses all keys while any slot's master is FAIL",
       .default_value = true},
      {"appendfsync", "whether a write is synced before it is revealed"},
      {"backlog_bytes", "replication entries that a node keeps for its replicas", 1, 1 << 30,
       4 << 20},
      {"chunk_bytes", "size of a message with entries, keys or a snapshot", 64, 1 << 20, 256 << 10},
      {"checkpoint_every", "log records between two checkpoints", 1, 1'000'000, 1000},
      {"wait_replicas", "clients WAIT for this many replicas after each write", 0, kMaxServers},
      {"max_redirects", "redirects that a client follows before it backs off", 2, 100, 5},
      {"uncached_percent", "commands that clients send to a random server first", 0, 100},
      {"migrations", "slots that each master tries to move to another shard", 0, 1000},
      {"migration_window_ms", "the time within which moves and manual failovers begin", 1, 600'000,
       3000},
      {"migration_pause_ms", "time between two steps of a move", 0, 10'000, 50},
      {"slots_return", "a slot moves to any other shard, also to one that it has left"},
      {"drained_slots", "if not 0, the last master has only so many slots, and moves all away", 0,
       100},
      {"manual_failovers", "how often each server is sent CLUSTER FAILOVER", 0, 100},
      {"failover_mode", "the form of those commands"},
      {"failover_timeout_ms", "limit of a manual failover; the master pauses twice as long", 10,
       60'000, 5000},
      {"visible_losses_only", "an excused loss is reported only if it changes a command's result"},
      {"probe_values", "nodes show their values to ReplicasMatch, not only a digest"},
      {"resp_connections", "scripted RESP connections to each server after each start", 0, 100},
      {"max_string_bytes", "limit of a key or a value; a command may have four times that", 4,
       kMaxStringBytes, int64_t{kMaxStringBytes}},
      {"max_running_commands", "commands that a server executes at once; it refuses others", 1,
       4096, 4096},
      {"max_pending_messages", "messages of the cluster bus that may wait for the disk", 1, 4096,
       4096},
      {"expiry_batches", "batches of four expired keys that a master deletes in a tick", 1, 1000,
       1000},
  };
}

const wire::Options& options_in(const Setup& setup) { return setup.options_as<wire::Options>(); }

// The replicas of the shard that has the fewest.
int replicas_per_master(const Setup& setup) {
  return static_cast<int>(setup.servers.size()) / options_in(setup).masters() - 1;
}

std::optional<Objection> objection_to(const Setup& setup) {
  const wire::Options& options = options_in(setup);
  if (setup.servers.size() > kMaxServers || replicas_per_master(setup) < 0) {
    return Objection{"servers",
                     fmt::format("{} masters need {} to {} servers, not {}", options.masters(),
                                 options.masters(), kMaxServers, setup.servers.size())};
  }
  if (options.drained_slots() > 0 && options.masters() < 2) {
    return Objection{"options.drained_slots", "the only master cannot move its slots away"};
  }
  if (options.wait_replicas() > replicas_per_master(setup)) {
    return Objection{"options.wait_replicas",
                     fmt::format("WAIT {} cannot succeed, since a master has only {} replicas",
                                 options.wait_replicas(), replicas_per_master(setup))};
  }
  return std::nullopt;
}

// Any number of servers may be down for a while. One may be lost for good if a replica can replace
// it. A slot that has just moved may be known only to its new master, so moves rule that out.
Tolerance tolerance_of(const Setup& setup) {
  const wire::Options& options = options_in(setup);
  const bool spares_one = options.masters() >= 3 && options.migrations() == 0 &&
                          options.drained_slots() == 0 &&
                          replicas_per_master(setup) > options.wait_replicas();
  return {.servers_down = static_cast<uint32_t>(setup.servers.size()),
          .servers_lost = spares_one ? 1 : 0,
          .survives_power_loss = true,
          .clock_drift_ppm = kMaxDriftPpm,
          .clock_error = std::chrono::hours(24)};
}

CheckInputs inputs_of(const Setup& setup, std::string name = "") {
  return {.name = std::move(name), .options = options_in(setup), .views = setup.views};
}

CheckSpec check_spec(const std::string& name, std::string promise, MakeCheck* make) {
  return {name, std::move(promise), Evidence::kWorld,
          [name, make](const Setup& setup) { return make(inputs_of(setup, name)); }};
}

// The first check that fails names the verdict, so causes come before their consequences.
std::vector<CheckSpec> checks() {
  std::vector<CheckSpec> specs{
      check_spec("SyncedBeforeSent",
                 "epochs, votes and writes are on the disk before they are sent",
                 make_synced_before_sent),
      check_spec("CheckpointOK", "a checkpoint holds the state that the records before it produce",
                 make_checkpoint_ok),
      check_spec("FailByMajority", "FAIL needs recent reports from a majority of the masters",
                 make_fail_by_majority),
      check_spec("VoteRules",
                 "a master votes once in an epoch, for a current replica of a failed master",
                 make_vote_rules),
      check_spec("ElectedByMajority", "a promotion needs a majority of the votes of one epoch",
                 make_elected_by_majority),
      check_spec("ReplicaRank", "a replica delays its election for each replica that is ahead",
                 make_replica_rank),
      check_spec("ManualFailover", "a coordinated failover pauses the master, and keeps its writes",
                 make_manual_failover),
      check_spec("EpochsGrow", "a node takes over slots only with a greater configEpoch",
                 make_epochs_grow),
      check_spec("MinorityStops", "a master stops after NODE_TIMEOUT without the majority",
                 make_minority_stops),
      check_spec("FollowsRedirects",
                 "a client follows MOVED and ASK, and sends ASKING only for ASK",
                 make_follows_redirects),
      check_spec("Routing", "only a slot's owner executes a command, or its importer after ASKING",
                 make_routing),
      check_spec("ReplicasMatch", "a dataset is what the entries up to its position produce",
                 make_replicas_match),
      check_spec("WaitCounts", "WAIT counts only replicas that have the write", make_wait_counts),
      check_spec("RepliesMatch", "replies, writes and expiry agree with the node's keys",
                 make_replies_match),
      check_spec("RespReplies",
                 "a scripted RESP connection gets the output that the node's role implies",
                 make_resp_replies),
      check_spec("WritesSurvive", "each lost write or stale read has one of the documented causes",
                 make_writes_survive),
      standard_check("Linearizable",
                     [](const Setup& setup, const MakeChecker& make) {
                       return excuse_anomalies(make(), inputs_of(setup));
                     }),
      check_spec("Converged", "after the faults, nodes agree on the slots, and replicas catch up",
                 make_converged),
      standard_check("Progress")};
  add_assumption(specs, Assumption::kDisksKeep);
  add_assumption(specs, Assumption::kClocksAgree,
                 {"FailByMajority", "VoteRules", "ReplicaRank", "ManualFailover", "MinorityStops"});
  add_assumption(specs, Assumption::kServersUp, {"Converged"});
  return specs;
}

std::vector<ProbeSpec> probes() {
  return {
      {"redis_cluster.failover", "a replica won an election"},
      {"redis_cluster.coordinated_failover", "CLUSTER FAILOVER promoted a replica"},
      {"redis_cluster.forced_failover", "CLUSTER FAILOVER FORCE promoted a replica"},
      {"redis_cluster.takeover", "CLUSTER FAILOVER TAKEOVER promoted a replica"},
      {"redis_cluster.slot_returns", "a master tried to move a slot back to its first shard"},
      {"redis_cluster.shard_left", "a node of a shard without slots became a replica in another"},
      {"redis_cluster.full_resync", "a replica loaded a snapshot of its master"},
      {"redis_cluster.epoch_collision", "a master raised its configEpoch because another had it"},
      {"redis_cluster.slot_imported", "a master claimed a slot that it had imported"},
      {"redis_cluster.migrate_interrupted", "a MIGRATE failed, and left its keys in doubt"},
      {"redis_cluster.ask_followed", "a client followed ASK"},
      {"redis_cluster.tryagain", "the keys of a command were on both sides of a move"},
      {"redis_cluster.key_expired", "a master deleted keys whose time had passed"},
      {"redis_cluster.bus_overflow",
       "a node dropped messages because too many waited for its disk"},
      {"redis_cluster.fail_message_used",
       "a master voted on the strength of another's FAIL message"},
      {"redis_cluster.wait_woken", "a replica's acknowledgement ended a WAIT before its timeout"},
      {"redis_cluster.write_acknowledged", "a client's write ended ok"},
      {"redis_cluster.acknowledged_write_lost", "the final master of its key lacks such a write"},
      {"redis_cluster.recovered", "a server recovered its state from its disk"},
      {"redis_cluster.refused_to_start", "a server found its log damaged, and did not start"},
  };
}

std::vector<WeaknessSpec> weaknesses() {
  return {
      {std::string(kMasterCrashed), "a master crashes before the next one has received its write"},
      {std::string(kReplacedMasterServes), "a master serves clients after it has been replaced"},
      {std::string(kMasterUnreachable), "a master that is cut off accepts writes, and is replaced"},
      {std::string(kMoveUndone), "a failover or a greater epoch undoes a part of a slot's move"},
      {std::string(kUnsynced), "without appendfsync ALWAYS, a restart loses the last writes"},
      {std::string(kLostDespiteWait), "WAIT confirms a write, and a replica without it is elected"},
      {std::string(kStaleAsk),
       "a command follows the ASK of one move, and arrives during a later move"},
      {std::string(kForcedFailover), "FORCE or TAKEOVER promotes a replica that lacks a write"},
  };
}

std::optional<bool> is_master_from(const TraceEvent& event) {
  const auto* config = payload_as<wire::Config>(event);
  if (config == nullptr) return std::nullopt;
  for (const wire::Claim& claim : config->claims()) {
    if (claim.node() == number(event.node)) return claim.master() == 0;
  }
  return std::nullopt;
}

// A client waits for a quarter of the timeout when it asks for the slots. A split vote costs
// four timeouts.
std::optional<Objection> unmet_timing(const Setup& setup) {
  const auto& options = setup.options_as<wire::Options>();
  return first_unfit_timeout(setup, {{.option = "node_timeout_ms",
                                      .value_ms = options.node_timeout_ms(),
                                      .round_trips = 8,
                                      .syncs = 4,
                                      .expiries = 4}});
}

}  // namespace

ProtocolSpec spec() {
  ProtocolSpec spec{.name = "redis_cluster",
                    .summary = "hash slots, gossip, failover and asynchronous replication"};
  spec.ends_by_progress = true;
  spec.unmet_timing = unmet_timing;
  declare_options<wire::Options, option_specs>(spec);
  spec.objects_to = objection_to;
  spec.workloads = {"register", "lookup", "append", "commands", "all_commands"};
  spec.own_workloads = workload_specs();
  spec.survives = tolerance_of;
  spec.needs_server = [](const Setup& setup, NodeId server) {
    return server != setup.servers.back() ||
           std::ssize(setup.servers) <=
               int64_t{options_in(setup).masters()} * (1 + options_in(setup).wait_replicas());
  };
  spec.make_process = [](Env& env, const Setup& setup) {
    const Rules rules(find_planted(mutants(), setup.mutant).value_or(Mutant::kNone));
    if (options_in(setup).resp_connections() > 0) {
      env.spawn("console", [&env, &setup] { run_console(env, setup.servers, options_in(setup)); });
    }
    return make_server(env, setup.servers, options_in(setup), rules);
  };
  spec.make_client = [](Env& env, const Setup& setup) {
    return make_client(env, setup.servers, options_in(setup), setup.mutant);
  };
  spec.serve_outside_client = [](Env& env, const Setup& setup, OutsideClient& client) {
    serve_resp(env, setup.servers, {static_cast<size_t>(options_in(setup).max_string_bytes())},
               client);
  };
  spec.checks = checks();
  spec.guarantees = {
      {Guarantee::kCoherence, {"ReplicasMatch", "Converged"}, ""},
      {Guarantee::kIsolation, {"RepliesMatch", "Linearizable"}, ""},
      {Guarantee::kDurability, {"SyncedBeforeSent", "WaitCounts", "WritesSurvive"}, ""}};
  spec.mutants = mutant_specs(mutants());
  spec.probes = probes();
  spec.weaknesses = weaknesses();
  spec.make_coverage = [](const Setup& setup, std::function<void(std::string_view)> reached) {
    return make_probes(inputs_of(setup), std::move(reached));
  };
  spec.leads = is_master_from;
  spec.make_caption = make_caption;
  spec.content = content;
  return spec;
}

}  // namespace seedbed::redis_cluster
