#include "protocols/spanner/spec.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "protocols/parts/ranges/spec_ranges.h"
#include "protocols/parts/ranges/spec_scans.h"
#include "protocols/spanner/checks/invariants.h"
#include "protocols/spanner/checks/transactions.h"
#include "protocols/spanner/client.h"
#include "protocols/spanner/spanserver.h"
#include "protocols/spanner/words.h"
#include "sim/run/options.h"
#include "sim/run/progress/timing.h"
#include "sim/run/scenario.pb.h"
#include "sim/run/standard_checks.h"

namespace seedbed::spanner {
namespace {

using std::chrono::milliseconds;

std::vector<OptionSpec> option_specs() {
  constexpr int64_t kMinuteMs = 60'000;
  return {
      {"groups", "Raft groups, which divide the keys", 1, ranges::Layout::kMaxFirstRanges, 3},
      {"replicas", "servers in each group", 1, 9, 3},
      {"uncertainty_ms", "error of each machine's clock, beyond drift and network delay, in ms", 0,
       100, 3},
      {"time_masters", "number of time masters; they run on the first servers", 1, 9, 3},
      {"lying_masters", "number of time masters that lie", 0, 4},
      {"lie_ms", "error in each answer of a lying master, at most, in ms", 1, kMinuteMs, 50},
      {"poll_ms", "time between two polls of the masters, in ms", 10, kMinuteMs, 500},
      {"lease_ms", "length of a leader lease, in ms", 100, 10'000, 400},
      {"min_next_ts_ms", "time between two advances of MinNextTS(), in ms", 10, kMinuteMs, 250},
      {"retention_ms", "how long old versions are kept, in ms", 50, 60 * kMinuteMs, 2000},
      {"transaction_timeout_ms", "a leader aborts a silent or stuck transaction after it, in ms",
       100, kMinuteMs, 800},
      {"follower_reads_percent", "snapshot reads that go to a random replica", 0, 100, 50},
      {"past_reads_percent", "read-only transactions that are repeated at a past timestamp", 0,
       100},
      {"snapshot_entries", "log entries between two snapshots", 1, 1'000'000'000, 200},
      {"max_batch_bytes", "size of the entries in one message of Raft; 0: 64 KiB", 0, 1 << 30},
      {"snapshot_chunk_bytes", "size of a snapshot's chunk in one message; 0: 16 KiB", 0, 1 << 30},
      {"scan_page_rows", "rows after which a scan returns a resume span; 0: no limit", 0,
       1'000'000},
      {"check_aborts", "enables the checks KeepAlives and AbortsJustified"},
  };
}

const wire::Options& options_of(const Setup& setup) { return setup.options_as<wire::Options>(); }

Rules rules_of(const Setup& setup) {
  return Rules(find_planted(mutants(), setup.mutant).value_or(Mutant::kNone));
}

// The masters' receivers assume the same bound (docs/reference/scenarios.md, `clocks`).
int32_t drift_bound_ppm(const Setup& setup) {
  constexpr int32_t kDefaultPpm = 200;
  if (setup.scenario == nullptr) return kDefaultPpm;
  const run::Clocks& clocks = setup.scenario->clocks();
  return clocks.has_declared_drift_ppm() ? clocks.declared_drift_ppm()
                                         : std::max(kDefaultPpm, clocks.max_drift_ppm());
}

std::optional<Objection> objects_to(const Setup& setup) {
  const wire::Options& options = options_of(setup);
  for (const auto& [field, count] : {std::pair("options.replicas", options.replicas()),
                                     std::pair("options.time_masters", options.time_masters())}) {
    if (std::cmp_less_equal(count, setup.servers.size())) continue;
    return Objection{field, fmt::format("{} = {} needs as many servers, but there are {}", field,
                                        count, setup.servers.size())};
  }
  const size_t liars = tolerated_liars(static_cast<size_t>(options.time_masters()));
  if (std::cmp_greater(options.lying_masters(), liars)) {
    return Objection{"options.lying_masters",
                     fmt::format("options.lying_masters = {} is too many: of {} time masters, at "
                                 "most {} may lie",
                                 options.lying_masters(), options.time_masters(), liars)};
  }
  if (setup.scenario != nullptr &&
      setup.scenario->clocks().max_drift_ppm() > drift_bound_ppm(setup)) {
    return Objection{"clocks.declared_drift_ppm",
                     "clocks.declared_drift_ppm is below clocks.max_drift_ppm: use the fault "
                     "clock_drift to break TrueTime's bound"};
  }
  return std::nullopt;
}

ranges::Layout layout_of(const Setup& setup) {
  return {.servers = setup.servers,
          .replicas = static_cast<size_t>(options_of(setup).replicas()),
          .first_ranges = static_cast<uint32_t>(options_of(setup).groups())};
}

std::unique_ptr<Process> make_process(Env& env, const Setup& setup) {
  const wire::Options& options = options_of(setup);
  const auto first = setup.servers.begin();
  const auto position = std::find(first, setup.servers.end(), env.self()) - first;
  const Duration lie = milliseconds(position < options.lying_masters() ? options.lie_ms() : 0);
  return std::make_unique<Spanserver>(
      env, SpanserverOptions{
               .layout = layout_of(setup),
               .time = {.masters = {first, first + options.time_masters()},
                        .poll_interval = milliseconds(options.poll_ms()),
                        .drift_ppm = drift_bound_ppm(setup),
                        .uncertainty = milliseconds(options.uncertainty_ms())},
               .master_lie = position < options.time_masters() ? std::optional(lie) : std::nullopt,
               .replica = {.group = ranges::group_options(setup, ranges::group_limits(options)),
                           .rules = rules_of(setup),
                           .lease = milliseconds(options.lease_ms()),
                           .min_next_ts_interval = milliseconds(options.min_next_ts_ms()),
                           .retention = milliseconds(options.retention_ms()),
                           .transaction_timeout = milliseconds(options.transaction_timeout_ms()),
                           .scan_page_rows = static_cast<uint32_t>(options.scan_page_rows()),
                           .reports_aborts = options.check_aborts()}});
}

std::unique_ptr<Client> make_own_client(Env& env, const Setup& setup) {
  const wire::Options& options = options_of(setup);
  return make_client(
      env, {.layout = layout_of(setup),
            .keep_alive_interval = milliseconds(options.transaction_timeout_ms()) / 4,
            .follower_reads_percent = static_cast<uint64_t>(options.follower_reads_percent()),
            .past_reads_percent = static_cast<uint64_t>(options.past_reads_percent()),
            .past = 2 * milliseconds(options.retention_ms()),
            .timeout = ranges::attempt_timeout(setup)});
}

// A server needs answers from more masters than may lie before it starts its replicas.
Tolerance survives(const Setup& setup) {
  const auto masters = static_cast<size_t>(options_of(setup).time_masters());
  const auto replicas = static_cast<size_t>(options_of(setup).replicas());
  const size_t down = std::min((replicas - 1) / 2, masters - tolerated_liars(masters) - 1);
  return {.servers_down = static_cast<uint32_t>(down),
          .survives_power_loss = true,
          .clock_drift_ppm = drift_bound_ppm(setup)};
}

ranges::Watched watch(const Setup& setup) {
  return {.layout = layout_of(setup), .interpreter = std::make_unique<TransactionView>()};
}

CheckSpec own_check(std::string name, std::string promise,
                    std::unique_ptr<Checker> (*make)(ranges::LedgerPtr)) {
  return {std::move(name), std::move(promise), Evidence::kWorld,
          [make](const Setup& setup) { return make(ranges::ledger_of(setup, watch)); }};
}

CheckSpec abort_check(std::string name, std::string promise,
                      std::unique_ptr<Checker> (*make)(ranges::LedgerPtr, Duration)) {
  return {std::move(name), std::move(promise), Evidence::kWorld, [make](const Setup& setup) {
            const wire::Options& options = options_of(setup);
            const Duration timeout = milliseconds(options.transaction_timeout_ms());
            return options.check_aborts() ? make(ranges::ledger_of(setup, watch), timeout)
                                          : nullptr;
          }};
}

// A group may need an election, the end of the old lease, a timeout and the next MinNextTS().
std::unique_ptr<Checker> make_liveness_check(const Setup& setup) {
  const wire::Options& options = options_of(setup);
  const Duration bound = 2s + 20 * excess_delay(setup) +
                         milliseconds(options.lease_ms() + options.transaction_timeout_ms() +
                                      options.min_next_ts_ms());
  return make_advances(ranges::ledger_of(setup, watch), bound, setup.clients);
}

// Of several checks that fail, the first names the verdict.
std::vector<CheckSpec> checks(const std::vector<std::string>& workloads) {
  std::vector<CheckSpec> all = join_checks(
      {{own_check("LeaseBounds", "a lease is used before it expires, and the next one after that",
                  make_lease_bounds),
        own_check("Monotonic", "a group's timestamps increase along its log, within the lease",
                  make_monotonic),
        own_check("TwoPhaseLocking",
                  "no group logs a transaction that conflicts with a prepared one",
                  make_two_phase_locking),
        own_check("Atomic", "all groups and the client have one outcome, not below any prepare",
                  make_atomic),
        own_check("SafeTime", "nothing is prepared or committed at or below a served timestamp",
                  make_safe_time)},
       ranges::timestamp_checks(watch),
       {own_check("TrueTime", "TT.now() contains the true time", make_true_time),
        own_check(
            "CommitWait",
            "in true time, a commit timestamp is after the request and before anybody sees it",
            make_commit_wait),
        own_check("FreshReads", "a read-only transaction sees all timestamps before its true start",
                  make_fresh_reads),
        {"Advances", "after healing, t_safe advances and prepared transactions are resolved",
         Evidence::kWorld, make_liveness_check},
        abort_check("KeepAlives",
                    "a client keeps its read locks alive until it commits or gives up",
                    make_keep_alives),
        abort_check(
            "AbortsJustified",
            "leaders wound by age and conflict, forward wounds, and time out only the silent",
            make_aborts_justified),
        ranges::no_phantoms_check(IsolationLevel::kStrictSerializable)},
       checks_of_workloads(workloads)});
  add_assumption(all, Assumption::kDisksKeep);
  add_assumption(all, Assumption::kServersUp, {"Progress", "Advances"});
  // The logs, the locks and each snapshot are right with any clocks.
  add_assumption(
      all, Assumption::kClocksAgree,
      {"LeaseBounds", "DisjointLeases", "ExternalConsistency", "TrueTime", "CommitWait",
       "FreshReads", "Advances", "Progress", "Linearizable", "StrictSerializable", "Lists", "Books",
       "Orders", "AsAsked", "Gone", "PaidOnce", "NoPhantoms", "KeepAlives", "AbortsJustified"});
  return join_checks({ranges::raft_checks(layout_of), all});
}

std::vector<ProbeSpec> probes() {
  std::vector<ProbeSpec> all{
      {"spanner.liar_rejected", "a daemon rejected the answer of a time master"},
      {"spanner.poll_failed", "too few masters answered or agreed, so an interval kept widening"}};
  // A probe has the name of its component. These are counted in the first group.
  for (const auto& [name, meaning] : {
           std::pair("wounded", "an older transaction aborted a younger one"),
           {"prepared_wounded", "a leader asked a coordinator to abort a prepared transaction"},
           {"range_lock_conflict", "a scan waited for a writer, or a writer for a range lock"},
           {"range_lock_extended", "a scan with a limit had to lock more after it had waited"},
           {"timed_out", "a leader aborted a silent or stuck transaction"},
           {"read_locks_lost", "a request to commit came after the transaction had lost its locks"},
           {"prepared_resumed", "a new leader took over a prepared transaction"},
           {"read_at_last_ts", "a read-only transaction got s_read = LastTS()"},
           {"follower_read", "a replica served a read by its t_safe alone"},
           {"too_old", "a read was refused because its versions had been collected"},
           {"abdicated", "a leader gave up its lease at an operator's order"},
       }) {
    all.push_back({fmt::format("{}:spanner.{}", ranges::component_of(1), name), meaning});
  }
  return all;
}

// A lease is renewed through the log, and a transaction must finish both phases of its commit.
std::optional<Objection> unmet_timing(const Setup& setup) {
  const auto& options = setup.options_as<wire::Options>();
  return first_unfit_timeout(setup, {{.option = "lease_ms",
                                      .value_ms = options.lease_ms(),
                                      .round_trips = 6,
                                      .syncs = 4,
                                      .expiries = 1},
                                     {.option = "transaction_timeout_ms",
                                      .value_ms = options.transaction_timeout_ms(),
                                      .round_trips = 8,
                                      .syncs = 4},
                                     {.option = "retention_ms",
                                      .value_ms = options.retention_ms(),
                                      .round_trips = 6,
                                      .syncs = 2}});
}

}  // namespace

ProtocolSpec spec() {
  ProtocolSpec spec{.name = "spanner",
                    .summary = "transactions ordered by TrueTime and commit wait"};
  spec.ends_by_progress = true;
  spec.unmet_timing = unmet_timing;
  declare_options<wire::Options, option_specs>(spec);
  spec.objects_to = objects_to;
  spec.workloads = {"bank",        "books",     "foreign_keys", "orders",
                    "list_append", "registers", "lookup",       "scans"};
  spec.own_workloads = {ranges::scans_workload()};
  spec.survives = survives;
  spec.make_process = make_process;
  spec.make_client = make_own_client;
  spec.checks = checks(spec.workloads);
  spec.mutants = mutant_specs(mutants());
  spec.probes = probes();
  spec.weaknesses = {{"SPN-A1", "stale reads and reversed timestamps if a clock leaves its bound",
                      Assumption::kClocksAgree}};
  spec.guarantees = {
      {Guarantee::kCoherence, {"Coherent", "SafeTime", "DisjointLeases"}, ""},
      {Guarantee::kIsolation, {"ExternalConsistency", "SnapshotReads", "TwoPhaseLocking"}, ""},
      {Guarantee::kDurability, {"Atomic", "SnapshotReads"}, ""}};
  spec.orders = {std::string(kTransferLeadership)};
  // Roles go by the position of a server.
  spec.needs_server = [](const Setup&, NodeId) { return true; };
  ranges::set_words(spec, content, caption);
  return spec;
}

}  // namespace seedbed::spanner
