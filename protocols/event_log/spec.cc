#include "protocols/event_log/spec.h"

#include <fmt/format.h>

#include <chrono>
#include <utility>

#include "protocols/event_log/broker.h"
#include "protocols/event_log/checks/groups.h"
#include "protocols/event_log/checks/histories.h"
#include "protocols/event_log/checks/sessions.h"
#include "protocols/event_log/client_session.h"
#include "protocols/event_log/client_workload.h"
#include "protocols/event_log/words.h"
#include "protocols/parts/replicated/spec_state_machine.h"
#include "protocols/raft/spec_group.h"
#include "sim/check/payload.h"
#include "sim/run/defaults.h"
#include "sim/run/options.h"
#include "sim/run/progress/timing.h"
#include "sim/run/standard_checks.h"

namespace seedbed::event_log {
namespace {

constexpr std::string_view kEventsWorkload = "events";

std::vector<OptionSpec> option_specs() {
  constexpr int64_t kHourMs = 3'600'000;
  constexpr int64_t kBillion = 1'000'000'000;
  return {
      {"partitions", "logs, among which the keys are divided", 1, 64, 2},
      {"replicas", "copies of each partition, and also the number of controllers", 1, 9, 3},
      {"min_insync_replicas", "acks=all is refused while the ISR is smaller", 1, 9, 2},
      {"acks", "ALL waits for the in-sync replicas; LEADER (acks=1) for the leader alone"},
      {"unclean_election", "a replica outside the ISR may lead if no other is alive"},
      {"session_timeout_ms", "a silent broker is fenced after this time, in ms", 250, kHourMs, 600},
      {"replica_lag_ms", "a follower that is behind for longer leaves the ISR, in ms", 150, kHourMs,
       400},
      {"group_timeout_ms", "a consumer that does not poll leaves its group, in ms", 50, kHourMs,
       1000},
      {"batch_records", "records in the response to one fetch, at most", 1, 10'000, 16},
      {"compact_every", "committed records between two compactions; 0: never", 0, kBillion, 32},
      {"snapshot_entries", "entries between two snapshots of a controller or broker", 1, kBillion,
       100},
      {"flush_ms", "replicas confirm at once and sync this much later; 0: they sync first", 0,
       kHourMs},
      {"max_in_flight", "unacknowledged records of one send_all, at most", 1, 16, 1},
      {"retention_records", "events expire after this many later records; 0: never", 0, kBillion},
      {"visible_losses_only", "a weakness is reported only if the clients' history shows it"},
  };
}

Config config_of(const Setup& setup) {
  using std::chrono::milliseconds;
  const auto& options = setup.options_as<wire::Options>();
  return {.servers = setup.servers,
          .partitions = static_cast<Partition>(options.partitions()),
          .replicas = static_cast<size_t>(options.replicas()),
          .min_insync = static_cast<size_t>(options.min_insync_replicas()),
          .acks_all = options.acks() == wire::ALL,
          .unclean_election = options.unclean_election(),
          .session_timeout = milliseconds(options.session_timeout_ms()),
          .replica_lag = milliseconds(options.replica_lag_ms()),
          .group_timeout = milliseconds(options.group_timeout_ms()),
          .batch_records = static_cast<size_t>(options.batch_records()),
          .compact_every = static_cast<size_t>(options.compact_every()),
          .snapshot_entries = static_cast<uint64_t>(options.snapshot_entries()),
          .flush_interval = milliseconds(options.flush_ms()),
          .max_in_flight = static_cast<size_t>(options.max_in_flight()),
          .retention = static_cast<Offset>(options.retention_records()),
          .visible_losses_only = options.visible_losses_only(),
          .rules = Rules(find_planted(mutants(), setup.mutant).value_or(Mutant::kNone)),
          .extra_time = 12 * excess_delay(setup)};
}

std::optional<Objection> objects_to(const Setup& setup) {
  const Config config = config_of(setup);
  if (setup.servers.size() < config.replicas) {
    return Objection{"options.replicas",
                     fmt::format("options.replicas = {} needs as many servers, but there are {}",
                                 config.replicas, setup.servers.size())};
  }
  if (config.min_insync > config.replicas) {
    return Objection{"options.min_insync_replicas",
                     fmt::format("options.min_insync_replicas = {} exceeds options.replicas = {}",
                                 config.min_insync, config.replicas)};
  }
  return std::nullopt;
}

// The ISR can shrink to any one broker, and the partition then waits for that broker to return.
Tolerance survives(const Setup& setup) {
  return {.servers_down = static_cast<uint32_t>(config_of(setup).replicas - 1) / 2,
          .servers_lost = 0,
          .survives_power_loss = true,
          .clock_drift_ppm = 100'000,
          .clock_error = 24h};
}

std::unique_ptr<Process> make_broker(Env& env, const Setup& setup) {
  Config config = config_of(setup);
  raft::GroupOptions group =
      raft::group_options(setup, config.controllers(), replicated::election_timeout_for(setup));
  group.snapshot_entries = config.snapshot_entries;
  return std::make_unique<Broker>(env, std::move(config), group);
}

std::unique_ptr<Workload> make_events(Env& env, const Setup& setup, uint64_t operations) {
  const run::Workload& workload = setup.scenario->workload();
  return std::make_unique<EventsWorkload>(
      env,
      EventsWorkload::Shape{.keys = static_cast<uint64_t>(VALUE_OR_DEFAULT(workload, keys)),
                            .odd_data_percent = static_cast<uint64_t>(workload.odd_data_percent()),
                            .max_in_flight = config_of(setup).max_in_flight,
                            .operations = operations});
}

// --- Checks ---

std::shared_ptr<Ledger> ledger_of(const Setup& setup) {
  return setup.views->get<Ledger>(config_of(setup));
}

// The servers of other components may use any operation, whatever the workload is.
bool may_have_groups(const Setup& setup) {
  return setup.workload == kEventsWorkload || setup.scenario == nullptr ||
         std::cmp_greater(setup.clients.size(), VALUE_OR_DEFAULT(*setup.scenario, clients));
}

std::vector<CheckSpec> checks_of_controllers() {
  std::vector<CheckSpec> checks = replicated::state_machine_checks();
  for (CheckSpec& check : checks) {
    check.make = [make = check.make](const Setup& setup) {
      return make({.servers = config_of(setup).controllers(), .views = setup.views});
    };
  }
  return checks;
}

std::vector<CheckSpec> checks_of_logs() {
  const auto of_ledger = [](std::string_view name, std::string promise) {
    return CheckSpec{std::string(name), std::move(promise), Evidence::kWorld,
                     [name](const Setup& setup) {
                       if (name == kReplicasRejoin)
                         add_meter(name, *ledger_of(setup), *setup.views);
                       return make_audit_check(name, ledger_of(setup));
                     }};
  };
  const auto of_groups = [](std::string_view name, std::string promise) {
    const auto make = [name](const Setup& setup) -> std::unique_ptr<Checker> {
      if (!may_have_groups(setup)) return nullptr;
      return make_audit_check(name, setup.views->get<GroupAudit>(ledger_of(setup)));
    };
    return CheckSpec{std::string(name), std::move(promise), Evidence::kWorld, make};
  };
  std::vector<CheckSpec> checks{
      of_ledger(kCheckpointOk, "a broker's checkpoint has the logs that its records produce"),
      of_ledger(kOneLeaderPerEpoch, "a leader epoch belongs to one incarnation of one broker"),
      of_ledger(kReplicasAgree, "in-sync replicas have the same records below the high watermark"),
      of_ledger(kInSyncComplete, "each in-sync replica has stored every committed record"),
      of_ledger(kCompactionSafe, "compaction removes only records that later ones replace"),
      of_ledger(kRetentionSafe, "the last retention_records committed records do not expire"),
      of_ledger(kAckedRecordsStay, "an acknowledged record is on enough replicas, and stays there"),
      of_ledger(kProducedOnce, "a producer's records are committed once, and in order"),
      of_ledger(kReadsCommitted, "consumers receive the committed records, and no others"),
      of_groups(kOneConsumer, "in each generation a partition has one consumer, which is alive"),
      of_groups(kCommitsHold, "commits of the current generation take effect, and no others"),
      of_groups(kGroupSkipsNothing, "a group passes no record that none of its polls has returned"),
      {"KafkaHistory", "sends and polls have none of the anomalies of the Kafka workload",
       Evidence::kClients,
       [](const Setup& setup) {
         return may_have_groups(setup) ? make_kafka_history(ledger_of(setup)) : nullptr;
       }},
      {"Linearizable", standard_check("Linearizable").promise, Evidence::kClients,
       [](const Setup& setup) { return make_linearizable_table(ledger_of(setup)); }},
      of_ledger(kReplicasRejoin, "once the faults are over, every replica rejoins its ISR"),
      of_ledger(kFailsOver, "a fenced broker leaves its ISRs, and a live member takes over"),
      of_ledger(kLogsMaintained, "in the end the logs are flushed, compacted and within retention"),
      {"SessionsLast", "no session expires while its heartbeats arrive", Evidence::kWorld,
       [](const Setup& setup) { return make_sessions_last(config_of(setup)); }},
      standard_check("Progress")};
  add_assumption(checks, Assumption::kDisksKeep);
  add_assumption(checks, Assumption::kClocksAgree, {"SessionsLast"});
  add_assumption(checks, Assumption::kServersUp, {kReplicasRejoin, kLogsMaintained, "Progress"});
  return checks;
}

std::vector<ProbeSpec> probe_specs() {
  return {
      {"event_log.broker_fenced", "the session of a broker expired"},
      {"event_log.leader_moved", "an operator moved the leadership of a partition"},
      {"event_log.isr_shrinks", "a leader asked to remove a slow follower from the ISR"},
      {"event_log.isr_grows", "a leader asked to add a follower to the ISR"},
      {"event_log.not_enough_replicas", "a record was refused because the ISR was too small"},
      {"event_log.truncated", "a follower removed records that its leader does not have"},
      {"event_log.retry_recognised", "a leader already had the record that a producer sent"},
      {"event_log.compacted", "a replica removed obsolete records"},
      {"event_log.consumer_expired", "the session of a consumer expired"},
      {"event_log.commit_fenced", "a commit came from an earlier generation"},
      {"event_log.sequence_gap", "a record overtook an earlier one in flight, and was refused"},
      {"event_log.offset_reset", "retention overtook a consumer group"},
      {"event_log.replay_restarted", "a reader had records that an unclean election has lost"},
  };
}

// Faults that aim at the leader hit the controller or the leader of a partition, whichever began
// last.
std::optional<bool> leads_partition(const TraceEvent& event) {
  const auto* leading = payload_as<wire::Leading>(event);
  return leading != nullptr && leading->begins() ? std::optional(true) : std::nullopt;
}

// A broker stays alive, and a follower in sync, only by requests that follow each other in time.
std::optional<Objection> unmet_timing(const Setup& setup) {
  const auto& options = setup.options_as<wire::Options>();
  return first_unfit_timeout(setup, {{.option = "session_timeout_ms",
                                      .value_ms = options.session_timeout_ms(),
                                      .round_trips = 4,
                                      .syncs = 2,
                                      .expiries = 1},
                                     {.option = "replica_lag_ms",
                                      .value_ms = options.replica_lag_ms(),
                                      .round_trips = 4,
                                      .syncs = 4,
                                      .expiries = 1},
                                     {.option = "group_timeout_ms",
                                      .value_ms = options.group_timeout_ms(),
                                      .round_trips = 8,
                                      .syncs = 4}});
}

}  // namespace

ProtocolSpec spec() {
  ProtocolSpec spec{.name = "event_log",
                    .summary = "partitioned, replicated logs with consumer groups"};
  spec.ends_by_progress = true;
  spec.unmet_timing = unmet_timing;
  declare_options<wire::Options, option_specs>(spec);
  spec.objects_to = objects_to;
  spec.workloads = {std::string(kEventsWorkload), "register", "lookup"};
  spec.own_workloads = {{.name = std::string(kEventsWorkload),
                         .meaning = "sends, polls and commits in two groups; some puts and gets",
                         .make = make_events}};
  spec.survives = survives;
  spec.make_process = make_broker;
  spec.make_client = [](Env& env, const Setup& setup) {
    return std::make_unique<Session>(env, config_of(setup));
  };
  spec.checks = join_checks({checks_of_controllers(), checks_of_logs()});
  spec.guarantees = {{Guarantee::kCoherence, {"Coherent", "ReplicasAgree", "CompactionSafe"}, ""},
                     {Guarantee::kIsolation, {"Linearizable", "KafkaHistory"}, ""},
                     {Guarantee::kDurability, {"AckedRecordsStay", "InSyncComplete"}, ""}};
  spec.weaknesses = {
      {std::string(kLeaderAcks), "under acks=1 an acknowledged record is lost with its leader",
       std::nullopt},
      {std::string(kUncleanElection), "a leader from outside the ISR lacks committed records",
       std::nullopt},
      {std::string(kLastReplicaStanding),
       "the last member of an ISR loses unsynced records, and leads again", std::nullopt}};
  spec.mutants = mutant_specs(mutants());
  spec.probes = probe_specs();
  // Replicas are placed by the position of a server.
  spec.needs_server = [](const Setup&, NodeId) { return true; };
  spec.content = content;
  spec.caption = caption;
  spec.leads = leads_partition;
  replicated::describe_group(spec);
  return spec;
}

}  // namespace seedbed::event_log
