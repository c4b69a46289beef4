#include "protocols/cockroach/spec.h"

#include <algorithm>
#include <array>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "protocols/cockroach/checks/causal_reverse.h"
#include "protocols/cockroach/checks/invariants.h"
#include "protocols/cockroach/checks/txn_view.h"
#include "protocols/cockroach/client.h"
#include "protocols/cockroach/server/server.h"
#include "protocols/cockroach/spec_options.h"
#include "protocols/cockroach/words.h"
#include "protocols/parts/ranges/spec_ranges.h"
#include "protocols/parts/ranges/spec_scans.h"
#include "sim/check/workloads/isolation_checker.h"
#include "sim/core/hash.h"
#include "sim/run/components/embedded.h"
#include "sim/run/options.h"
#include "sim/run/progress/timing.h"
#include "sim/run/standard_checks.h"

namespace seedbed::cockroach {
namespace {

// The standard checks that ask for fresh reads. They rest on the clocks, and follower reads are
// stale on purpose.
constexpr auto kNeedFreshReads = std::to_array<std::string_view>(
    {"PaidOnce", "Gone", "Orders", "Lists", "StrictSerializable", "Linearizable"});

ranges::Watched watch(const Setup& setup) {
  return {.layout = layout_of(setup),
          .interpreter = std::make_unique<TxnView>(settings_of(setup).max_offset)};
}

ranges::LedgerPtr ledger_of(const Setup& setup) { return ranges::ledger_of(setup, watch); }

std::unique_ptr<Checker> records_end(const Setup& setup) {
  constexpr Duration kElectionsAndRetries = 2s;
  const Settings settings = settings_of(setup);
  const Duration bound = kElectionsAndRetries + 4 * settings.extra_time + settings.lease +
                         2 * settings.max_offset + settings.txn_liveness_threshold();
  RecordBounds bounds{.open = bound};
  // A record must age, and then one round of collection resolves its intents and the next drops it.
  if (options_of(setup).check_cleanup()) {
    bounds.finalized = bound + 2 * (settings.gc_ttl + kQueueInterval + settings.extra_time);
  }
  return make_records_end(ledger_of(setup), bounds);
}

std::unique_ptr<Checker> heartbeats(const Setup& setup) {
  if (!options_of(setup).check_aborts()) return nullptr;
  const Settings settings = settings_of(setup);
  return make_heartbeats(ledger_of(setup),
                         {.interval = settings.heartbeat, .extra_time = settings.extra_time});
}

std::unique_ptr<Checker> aborts_justified(const Setup& setup) {
  if (!options_of(setup).check_aborts()) return nullptr;
  const Settings settings = settings_of(setup);
  return make_aborts_justified(ledger_of(setup), {.heartbeat = settings.heartbeat,
                                                  .statement = settings.statement_timeout,
                                                  .idle = settings.idle_timeout,
                                                  .closed_lag = settings.closed_lag});
}

std::vector<CheckSpec> checks_of_ranges() {
  const std::vector<CheckSpec> own{
      {"CommitCondition", "a transaction commits only with all its intents, and then cannot abort",
       Evidence::kWorld,
       [](const Setup& setup) { return make_commit_condition(ledger_of(setup)); }},
      {"AbortStands", "a transaction that was reported as aborted never commits", Evidence::kWorld,
       [](const Setup& setup) { return make_abort_stands(ledger_of(setup)); }},
      {"ClosedTimestamp", "no write lands at or below a range's closed timestamp", Evidence::kWorld,
       [](const Setup& setup) { return make_closed_timestamp(ledger_of(setup)); }},
      {"RecordsEnd", "once the faults are over, every abandoned transaction is finalized",
       Evidence::kWorld, records_end},
      {"WaitersInOrder", "writers that wait for a key get it in the order of their arrival",
       Evidence::kWorld,
       [](const Setup& setup) {
         return options_of(setup).lock_wait_queues() ? make_waiters_in_order(ledger_of(setup))
                                                     : nullptr;
       }},
      {"Heartbeats", "a gateway sends heartbeats for each open transaction that has written",
       Evidence::kWorld, heartbeats},
      {"AbortsJustified", "a transaction is aborted or restarted only for a conflict or a timeout",
       Evidence::kWorld, aborts_justified},
  };
  const auto weakness = [](const Setup& setup) {
    return std::string(options_of(setup).ignore_unseen_reversals() ? "" : kCausalReverse);
  };
  return join_checks({own, ranges::timestamp_checks(watch, weakness)});
}

std::vector<CheckSpec> checks_of_clients(const std::vector<std::string>& workloads) {
  CheckSpec serializable = standard_check("StrictSerializable", [](const Setup&, const auto&) {
    return std::make_unique<IsolationChecker>(
        "Serializable",
        PromisedIsolation{.level = IsolationLevel::kSerializable, .permitted_passes = true});
  });
  serializable.name = "Serializable";
  serializable.promise = "serializability: as if transactions ran one by one, in some order";
  std::vector<CheckSpec> checks = checks_of_workloads(workloads);
  for (CheckSpec& check : checks) {
    if (std::ranges::find(kNeedFreshReads, check.name) == kNeedFreshReads.end()) continue;
    const bool is_strict = check.name == "StrictSerializable";
    check.make = [is_strict, make = check.make](const Setup& setup) -> std::unique_ptr<Checker> {
      if (options_of(setup).follower_reads()) return nullptr;
      std::unique_ptr<Checker> standard = make(setup);
      if (!is_strict || (standard == nullptr && setup.workload != ranges::kScans)) return standard;
      return make_strict_but_for_causal_reverse(settings_of(setup).max_offset);
    };
    check.assumes.push_back(Assumption::kClocksAgree);
  }
  return join_checks(
      {{serializable, ranges::no_phantoms_check(IsolationLevel::kSerializable)}, checks});
}

// Serializability does not rest on the clocks: leases are disjoint in timestamps in any case.
std::vector<CheckSpec> checks(const std::vector<std::string>& workloads) {
  std::vector<CheckSpec> all = join_checks({checks_of_ranges(), checks_of_clients(workloads)});
  add_assumption(all, Assumption::kDisksKeep);
  add_assumption(all, Assumption::kServersUp, {"Progress", "RecordsEnd"});
  add_assumption(all, Assumption::kClocksAgree,
                 {"DisjointLeases", "ExternalConsistency", "Unique", "Progress", "RecordsEnd",
                  "Heartbeats", "AbortsJustified"});
  // A bug in Raft is reported before its symptoms.
  return join_checks({ranges::raft_checks(layout_of), all});
}

std::vector<ProbeSpec> probes() {
  return {
      {"cockroach.uncertain_read", "a read met a value in its uncertainty interval"},
      {"cockroach.refreshed", "a transaction moved its reads to a higher timestamp"},
      {"cockroach.refresh_failed", "a transaction could not move its reads"},
      {"cockroach.restarted", "a transaction began a new epoch"},
      {"cockroach.resume_span", "a scan stopped at its limit"},
      {"cockroach.waited_for_turn", "a writer left a free key to an earlier one"},
      {"cockroach.implicit_commit", "a parallel commit was acknowledged with a STAGING record"},
      {"cockroach.intent_missing", "a commit found that a pipelined write had no intent"},
      {"cockroach.ambiguous_commit", "a gateway could not tell whether a transaction committed"},
      {"cockroach.recovery_committed", "status recovery found all in-flight writes"},
      {"cockroach.recovery_prevented_write", "status recovery prevented an in-flight write"},
      {"cockroach.pushed_expired", "a push found a transaction without recent heartbeats"},
      {"cockroach.pushed_by_priority", "a high-priority transaction pushed a normal one"},
      {"cockroach.deadlock_broken", "a pusher found its pushee among its own dependents"},
      {"cockroach.follower_read", "a replica without the lease served a read"},
      {"cockroach.lease_transferred", "a leaseholder began to hand over its lease"},
      {"cockroach.split", "a leaseholder proposed to split its range"},
      {"cockroach.record_collected", "a leaseholder proposed to drop finalized records"},
      {"cockroach.clock_offset_refused", "a replica refused a request from too far in the future"},
  };
}

// A batch travels as bytes. With a `message_name`, `seedbed show` prints the `content` of a message
// instead of its fields, also where it is received.
void set_words(ProtocolSpec& spec) {
  ranges::set_words(spec, content, caption);
  spec.message_name = name_of_message;
  spec.content = [of_send = spec.content](const TraceEvent& event) {
    if (event.kind != EventKind::kReceive) return of_send(event);
    TraceEvent send = without_component(event);
    send.kind = EventKind::kSend;
    send.value = hash_bytes(send.name);
    return of_send(send);
  };
}

// A lease is renewed through the log, and a transaction expires after five heartbeats.
std::optional<Objection> unmet_timing(const Setup& setup) {
  const auto& options = setup.options_as<wire::Options>();
  return first_unfit_timeout(
      setup,
      {{.option = "lease_ms",
        .value_ms = options.lease_ms(),
        .round_trips = 4,
        .syncs = 4,
        .expiries = 1},
       {.option = "heartbeat_ms", .value_ms = options.heartbeat_ms(), .round_trips = 1, .syncs = 1},
       {.option = "statement_timeout_ms",
        .value_ms = options.statement_timeout_ms(),
        .round_trips = 6,
        .syncs = 4},
       {.option = "idle_timeout_ms",
        .value_ms = options.idle_timeout_ms(),
        .round_trips = 2,
        .expiries = 1}});
}

}  // namespace

ProtocolSpec spec() {
  ProtocolSpec spec{.name = "cockroach",
                    .summary = "serializable transactions on hybrid logical clocks"};
  spec.ends_by_progress = true;
  spec.unmet_timing = unmet_timing;
  spec.clock_bound_needs_deadlines = true;
  declare_options<wire::Options, option_specs>(spec);
  spec.workloads = {"bank",        "books",     "foreign_keys", "orders",
                    "list_append", "registers", "lookup",       "scans"};
  spec.own_workloads = {ranges::scans_workload()};
  spec.objects_to = objects_to;
  spec.survives = survives;
  // Replicas are placed by the position of a server.
  spec.needs_server = [](const Setup&, NodeId) { return true; };
  spec.make_process = [](Env& env, const Setup& setup) {
    return std::make_unique<Server>(env, settings_of(setup));
  };
  spec.make_client = [](Env& env, const Setup& setup) {
    return make_client(env, {.gateways = setup.servers,
                             .idempotency_keys = options_of(setup).idempotency_keys(),
                             .follower_reads = options_of(setup).follower_reads(),
                             .timeout = ranges::attempt_timeout(setup)});
  };
  spec.checks = checks(spec.workloads);
  spec.guarantees = {
      {Guarantee::kCoherence, {"Coherent", "DisjointLeases", "ClosedTimestamp"}, ""},
      {Guarantee::kIsolation,
       {"SnapshotReads", "Serializable", "NoPhantoms", "StrictSerializable", "Linearizable"},
       ""},
      {Guarantee::kDurability, {"CommitCondition"}, ""}};
  spec.mutants = mutant_specs(mutants());
  spec.probes = probes();
  spec.weaknesses = {
      {std::string(kCausalReverse),
       "causal reverse: transactions without a common key may be ordered against real time",
       std::nullopt},
      {"CRDB-A1", "clocks that differ by more than the maximum offset cause stale reads",
       Assumption::kClocksAgree},
  };
  set_words(spec);
  return spec;
}

}  // namespace seedbed::cockroach
