#include "protocols/primary_backup/spec.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "protocols/primary_backup/client.h"
#include "protocols/primary_backup/invariants.h"
#include "protocols/primary_backup/invariants_agreement.h"
#include "protocols/primary_backup/invariants_quorums.h"
#include "protocols/primary_backup/invariants_steady.h"
#include "protocols/primary_backup/replica.h"
#include "protocols/primary_backup/spec_options.h"
#include "protocols/primary_backup/words.h"
#include "protocols/raft/server/replica.h"
#include "protocols/raft/spec_group.h"
#include "sim/check/payload.h"
#include "sim/check/replicas/work_meter.h"
#include "sim/run/components/numbered_roles.h"
#include "sim/run/options.h"
#include "sim/run/progress/timing.h"
#include "sim/run/recovery_check.h"
#include "sim/run/standard_checks.h"

namespace seedbed::primary_backup {
namespace {

Duration ms(int64_t count) { return std::chrono::milliseconds(count); }

const wire::Options& options_of(const Setup& setup) { return setup.options_as<wire::Options>(); }

// The first servers of the scenario, by their numbers: a script may leave out some of them.
bool is_authority(const Setup& setup, NodeId node) {
  return number(node) <= static_cast<uint32_t>(options_of(setup).authority());
}

std::vector<NodeId> servers_of(const Setup& setup, bool authority) {
  std::vector<NodeId> servers;
  for (const NodeId node : setup.servers) {
    if (is_authority(setup, node) == authority) servers.push_back(node);
  }
  // Then whatever is sent to them is sent to somebody who has no use for it.
  if (servers.empty() && !setup.servers.empty()) servers.push_back(setup.servers.front());
  return servers;
}

AckPolicy policy_of(const Setup& setup) {
  AckPolicy policy;
  policy.replicas = std::max<size_t>(1, servers_of(setup, false).size());
  const size_t others = policy.replicas - 1;
  switch (options_of(setup).policy()) {
    case wire::ASYNC: policy.backups = 0; break;
    case wire::ALL: policy.backups = others; break;
    case wire::SEMI_SYNC:
      policy.backups = std::min(others, static_cast<size_t>(options_of(setup).semi_sync()));
      break;
    default: policy.backups = policy.replicas / 2; break;
  }
  const wire::Policy chosen = options_of(setup).policy();
  if (chosen == wire::SEMI_SYNC || chosen == wire::ALL) {
    policy.patience = ms(options_of(setup).backup_timeout_ms());
  }
  return policy;
}

std::unique_ptr<Process> make_process(Env& env, const Setup& setup) {
  const wire::Options& options = options_of(setup);
  if (is_authority(setup, env.self())) {
    raft::ReplicaOptions authority;
    authority.config.voters = servers_of(setup, true);
    authority.config.election_timeout += 3 * excess_delay(setup);
    authority.rules = raft::group_rules(setup);
    return std::make_unique<raft::Replica>(env, std::move(authority));
  }
  ReplicaOptions replica;
  replica.authority = servers_of(setup, true);
  replica.replicas = servers_of(setup, false);
  replica.policy = policy_of(setup);
  replica.lease = ms(options.lease_ms());
  replica.heartbeat = ms(options.heartbeat_ms());
  replica.drift_ppm = options.drift_ppm();
  replica.staleness = ms(options.staleness_ms());
  replica.checkpoint_every = static_cast<Index>(options.checkpoint_every());
  replica.retained_entries = static_cast<Index>(options.retained_entries());
  replica.entries_per_message = static_cast<size_t>(options.entries_per_message());
  replica.max_in_flight = static_cast<size_t>(options.max_in_flight());
  replica.extra_time = 8 * excess_delay(setup);
  replica.patience += replica.extra_time;
  replica.rules = Rules(find_mutant(setup.mutant).value_or(Mutant::kNone));
  return std::make_unique<Replica>(env, std::move(replica));
}

// So many may be down that the others still can acknowledge writes, and find out what was: of the
// replicas, and of the authority.
Tolerance survives(const Setup& setup) {
  const AckPolicy policy = policy_of(setup);
  const size_t spare = policy.replicas - 1 - policy.promises();
  const size_t servers = std::min(
      {spare, policy.replicas - policy.fences(), (servers_of(setup, true).size() - 1) / 2});
  return {.servers_down = static_cast<uint32_t>(servers),
          .survives_power_loss = true,
          .clock_drift_ppm = options_of(setup).drift_ppm(),
          .clock_error = 24h};
}

Disks disks_of(const Setup& setup) {
  return setup.views->get<ReplicaDisks>(servers_of(setup, false));
}

bool reads_are(const Setup& setup, wire::Reads reads) { return options_of(setup).reads() == reads; }
bool keeps_all(const Setup& setup) { return is_lossless(policy_of(setup)); }

// As the world measures it: a clock that is too fast ends a patience a little earlier.
AckPolicy promised_policy(const Setup& setup) {
  AckPolicy policy = policy_of(setup);
  policy.patience -= policy.patience * options_of(setup).drift_ppm() / 1'000'000;
  return policy;
}

std::optional<Objection> objects_to(const Setup& setup) {
  if (auto objection = objection_to_numbers(setup)) return objection;
  if (!setup.servers.empty() && is_authority(setup, setup.servers.back())) {
    return Objection{"options.authority",
                     fmt::format("options.authority = {} leaves none of the {} servers to be a "
                                 "replica; servers must be greater",
                                 options_of(setup).authority(), setup.servers.size())};
  }
  if (reads_are(setup, wire::TOKEN) && keeps_all(setup) && setup.workload != "append") {
    return Objection{"options.reads",
                     "options.reads = TOKEN needs the workload append, whose values show which "
                     "writes a read has seen"};
  }
  return std::nullopt;
}

// The authority and the replicas each need at least one server.
bool needs_server(const Setup& setup, NodeId server) {
  return servers_of(setup, is_authority(setup, server)).size() == 1;
}

// A lease counts from the sending of a request, and must last until the answer to the next one.
// A backup stands for election after up to two leases.
std::optional<Objection> unmet_timing(const Setup& setup) {
  const auto& options = setup.options_as<wire::Options>();
  if (auto unmet =
          timeout_below_period({.option = "lease_ms", .value_ms = options.lease_ms()},
                               {.option = "heartbeat_ms", .value_ms = options.heartbeat_ms()}))
    return unmet;
  return first_unfit_timeout(setup, {{.option = "lease_ms",
                                      .value_ms = options.lease_ms(),
                                      .round_trips = 4,
                                      .syncs = 6,
                                      .expiries = 2},
                                     {.option = "request_timeout_ms",
                                      .value_ms = options.request_timeout_ms(),
                                      .round_trips = 4,
                                      .syncs = 4}});
}

raft::Groups authority_of(const Setup& setup) { return {.members = {servers_of(setup, true)}}; }

std::vector<CheckSpec> checks_of_replicas() {
  return {
      {"Coherent",
       "replicas that have applied the same entries have the same state, at every moment",
       Evidence::kWorld,
       [](const Setup& setup) -> std::unique_ptr<Checker> {
         if (!keeps_all(setup)) return nullptr;  // what is lost, is applied again otherwise
         return make_coherent(disks_of(setup));
       }},
      {"ReplicasAgree", "once the faults are over, all replicas converge to the same state",
       Evidence::kWorld,
       [](const Setup& setup) -> std::unique_ptr<Checker> {
         if (policy_of(setup).replicas == 1) return nullptr;
         return metered(
             std::make_unique<ReplicasAgree>(/*has_fitting_timeouts=*/!unmet_timing(setup)),
             *setup.views);
       }},
      recovery_check(),
      {"SteadyState",
       "without faults the primary stays, backups serve reads, and logs are compacted",
       Evidence::kWorld,
       [](const Setup& setup) -> std::unique_ptr<Checker> {
         if (!options_of(setup).check_steady_state()) return nullptr;
         return make_steady_state(disks_of(setup), options_of(setup),
                                  {.extra_time = 30 * excess_delay(setup),
                                   .has_fitting_timeouts = !unmet_timing(setup)});
       }},
  };
}

std::vector<CheckSpec> checks() {
  using Checked = std::unique_ptr<Checker>;
  std::vector<CheckSpec> specs{
      {"Durability", "an acknowledged write is durable on as many replicas as the policy demands",
       Evidence::kWorld,
       [](const Setup& setup) { return make_durability(disks_of(setup), promised_policy(setup)); }},
      {"AppliedStays", "an entry that a replica has applied is in the log of every later primary",
       Evidence::kWorld,
       [](const Setup& setup) -> Checked {
         if (!keeps_all(setup)) return nullptr;
         return make_applied_stays(disks_of(setup), policy_of(setup));
       }},
      {"OneWriter",
       "an epoch has one primary, and backups refuse those of earlier epochs (fencing)",
       Evidence::kWorld, [](const Setup& setup) { return make_one_writer(disks_of(setup)); }},
      {"LeaseExclusion", "while a primary answers reads under its lease, there is no other primary",
       Evidence::kWorld,
       [](const Setup& setup) -> Checked {
         if (!reads_are(setup, wire::PRIMARY)) return nullptr;
         return make_lease_exclusion({.promises = promises_due(policy_of(setup)),
                                      .lease = ms(options_of(setup).lease_ms()),
                                      .drift_ppm = options_of(setup).drift_ppm()});
       }},
      {"ReplicaPrefix", "log matching: two logs that share an entry are identical up to it",
       Evidence::kWorld, [](const Setup& setup) { return make_replica_prefix(disks_of(setup)); }},
      {"AppliedAtomic", "data and applied index are updated atomically, also on disk",
       Evidence::kWorld, [](const Setup& setup) { return make_applied_atomic(disks_of(setup)); }},
      {"ExactlyOnce", "an operation is executed at most once, however often it is retried",
       Evidence::kWorld, [](const Setup& setup) { return make_exactly_once(keeps_all(setup)); }},
      standard_check("Linearizable",
                     [](const Setup& setup, const MakeChecker& make) {
                       return keeps_all(setup) && reads_are(setup, wire::PRIMARY) ? make()
                                                                                  : nullptr;
                     }),
      {"ReadsYourWrites", "read your writes and monotonic reads: a client never goes back in time",
       Evidence::kClients,
       [](const Setup& setup) -> Checked {
         if (!keeps_all(setup) || !reads_are(setup, wire::TOKEN)) return nullptr;
         return make_reads_your_writes();
       }},
      {"BoundedStaleness", "no read is staler than the bound that its client asked for",
       Evidence::kClients,
       [](const Setup& setup) -> Checked {
         if (!keeps_all(setup) || !reads_are(setup, wire::BOUNDED)) return nullptr;
         // A clock that is too slow makes the bound a little longer.
         const int64_t bound = options_of(setup).staleness_ms();
         return make_bounded_staleness(ms(bound) +
                                       ms(bound) * options_of(setup).drift_ppm() / 1'000'000);
       }},
      standard_check("Progress"),
  };
  specs = join_checks({specs, checks_of_replicas(), raft::store_checks(authority_of)});
  add_assumption(specs, Assumption::kDisksKeep);
  add_assumption(specs, Assumption::kClocksAgree,
                 {"Linearizable", "BoundedStaleness", "LeaseExclusion"});
  add_assumption(specs, Assumption::kServersUp, {"Progress"});
  return specs;
}

std::vector<ProbeSpec> probes() {
  return {
      {"primary_backup.promoted", "a replica became primary of a new epoch"},
      {"primary_backup.deposed", "a primary heard of a later epoch"},
      {"primary_backup.retired", "a primary that could no longer commit stepped down"},
      {"primary_backup.fetched_before_promotion",
       "a new primary fetched missing entries before it took over"},
      {"primary_backup.suffix_truncated",
       "conflicting entries were truncated in favour of a later primary's"},
      {"primary_backup.snapshot_installed",
       "a replica installed a snapshot instead of log entries"},
      {"primary_backup.acknowledged_tail_dropped",
       "a former asynchronous primary discarded acknowledged writes"},
      {"primary_backup.old_primary_refused", "a message of an earlier epoch was refused"},
      {"primary_backup.late_completion_discarded",
       "a disk write completed after its replica had begun to follow another primary"},
      {"primary_backup.kept_its_promise",
       "a replica refused a new epoch because it had granted a lease"},
      {"primary_backup.left_contested_primary",
       "a backup left a primary that a candidate could not reach"},
      {"primary_backup.read_refused_without_lease",
       "a primary without a valid lease refused a read"},
      {"primary_backup.read_from_backup", "a backup answered a get"},
      {"primary_backup.answered_from_table",
       "a retried write was answered from the table, not executed again"},
      {"primary_backup.torn_tail_recovered",
       "recovery truncated a torn record at the end of the log"},
      {"primary_backup.recovered_from_checkpoint", "recovery began from a checkpoint"},
      {"primary_backup.went_on_alone",
       "a primary stopped waiting for its backups, and went on alone"},
      {"primary_backup.refused_to_start",
       "recovery found that the disk had lost synced data, and refused to start"},
  };
}

std::vector<WeaknessSpec> weaknesses() {
  return {
      {"WAL-W1", "an asynchronous primary loses its last acknowledged writes when it fails",
       std::nullopt},
      {"WAL-W2", "a primary that stopped waiting for its backups loses those writes when it fails",
       std::nullopt},
  };
}

std::optional<bool> leads(const TraceEvent& event) {
  const auto* change = payload_as<wire::RoleChanged>(event);
  if (change == nullptr) return std::nullopt;
  return change->primary();
}

std::string caption(const TraceEvent& event) {
  if (const auto* change = payload_as<wire::RoleChanged>(event)) {
    return change->primary() ? fmt::format("PRIMARY e{}", change->epoch()) : std::string("deposed");
  }
  if (const auto* applied = payload_as<wire::Applied>(event)) {
    return fmt::format("apply {}", applied->id().index());
  }
  return {};
}

}  // namespace

ProtocolSpec spec() {
  ProtocolSpec spec{.name = "primary_backup",
                    .summary = "key-value store with primary, backups and failover"};
  spec.ends_by_progress = true;
  spec.unmet_timing = unmet_timing;
  declare_options<wire::Options, option_specs>(spec);
  spec.objects_to = objects_to;
  spec.needs_server = needs_server;
  spec.workloads = {"register", "lookup", "append"};
  spec.survives = survives;
  spec.make_process = make_process;
  spec.make_client = [](Env& env, const Setup& setup) {
    return std::make_unique<PrimaryBackupClient>(env, servers_of(setup, false),
                                                 ms(options_of(setup).request_timeout_ms()),
                                                 options_of(setup).reads());
  };
  spec.checks = checks();
  spec.guarantees = {{Guarantee::kCoherence, {"Coherent", "ReplicaPrefix", "ReplicasAgree"}, ""},
                     {Guarantee::kIsolation,
                      {"Linearizable", "ReadsYourWrites", "BoundedStaleness"},
                      "an asynchronous primary promises nothing to readers"},
                     {Guarantee::kDurability, {"Durability", "AppliedStays", "AppliedAtomic"}, ""}};
  spec.mutants = mutant_specs(mutants());
  spec.probes = probes();
  spec.weaknesses = weaknesses();
  spec.leads = leads;
  spec.caption = caption;
  spec.part = [](const Setup& setup, NodeId server) -> std::string {
    return is_authority(setup, server) ? "authority" : "replica";
  };
  spec.content = content;
  spec.make_caption = make_caption;
  return spec;
}

}  // namespace seedbed::primary_backup
