#include "protocols/cockroach/spec_options.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <utility>

#include "protocols/cockroach/kv/transaction.h"
#include "protocols/parts/ranges/spec_ranges.h"
#include "sim/fault/catalogue.h"
#include "sim/run/defaults.h"
#include "sim/run/plan/phases.h"
#include "sim/run/progress/timing.h"

namespace seedbed::cockroach {
namespace {

using std::chrono::milliseconds;

// How far the scenario's clocks can be apart without a fault: their offsets at the start, and what
// two of them drift in opposite directions during the longest possible run.
milliseconds clock_spread(const Setup& setup) {
  if (setup.scenario == nullptr) return 0ms;
  const run::Scenario& scenario = *setup.scenario;
  constexpr Duration kGrace = 1s;  // that a run gets beyond its limits
  const int64_t run_ms =
      (faults_end(scenario) + finish_bound(scenario) + settle_time(scenario) + kGrace) / 1ms;
  const Duration drift(2 * run_ms * scenario.clocks().max_drift_ppm());  // ms * ppm = ns
  return milliseconds(scenario.clocks().max_offset_ms()) + std::chrono::ceil<milliseconds>(drift);
}

milliseconds max_offset(const Setup& setup) {
  const wire::Options& options = options_of(setup);
  return options.has_max_offset_ms() ? milliseconds(options.max_offset_ms()) : clock_spread(setup);
}

// How many faults may set a wall clock wrong at the same time.
int64_t clock_fault_slots(const Setup& setup) {
  if (setup.scenario == nullptr) return 0;
  int64_t slots = 0;
  for (const run::Dose& dose : setup.scenario->faults().dose()) {
    const FaultInfo* fault = find_fault(dose.fault());
    if (fault != nullptr &&
        (fault->cost == Cost::kClockError || fault->cost == Cost::kClockStands)) {
      slots += VALUE_OR_DEFAULT(dose, slots);
    }
  }
  return slots;
}

}  // namespace

std::vector<OptionSpec> option_specs() {
  constexpr int64_t kHourMs = 3'600'000;
  return {
      {"ranges", "ranges at the start", 1, ranges::Layout::kMaxFirstRanges, 3},
      {"replicas", "servers in each range's Raft group", 1, 9, 3},
      {"max_offset_ms", "the maximum clock offset, in ms; unset: as the scenario's clocks need", 0,
       kHourMs},
      {"lease_ms", "how long a lease lasts before its stasis period, in ms", 50, kHourMs, 400},
      {"heartbeat_ms", "between a transaction's heartbeats, in ms; it expires after five", 5,
       kHourMs, 60},
      {.name = "pipelined_writes",
       .meaning = "a write is acknowledged before it is replicated, and proven later",
       .default_value = true},
      {.name = "parallel_commits",
       .meaning = "a commit stages its record in parallel with its last writes",
       .default_value = true},
      {"follower_reads", "read-only transactions read in the past, on the nearest replica"},
      {"closed_lag_ms", "how far the closed timestamp trails the clock, in ms", 0, kHourMs, 500},
      {"gc_ttl_ms", "how long old versions and transaction records are kept, in ms", 100, kHourMs,
       2000},
      {"high_priority_percent", "transactions that push others instead of waiting", 0, 100},
      {"transfers", "how many of a range's leases, from the first, are transferred", 0, 1'000'000},
      {"transfer_interval_ms", "mean time until such a lease is transferred, in ms", 100, kHourMs,
       500},
      {"splits", "how many ranges are split off each of the first ones", 0, 8},
      {"split_after_ms", "how old a range is before it splits, in ms", 0, kHourMs, 1000},
      {.name = "idempotency_keys",
       .meaning = "clients record each operation, and retry after an ambiguous commit",
       .default_value = true},
      {"snapshot_entries", "log entries between two snapshots", 1, 1'000'000'000, 200},
      {"max_batch_bytes", "size of the entries in one message of Raft; 0: 64 KiB", 0, 1 << 30},
      {"snapshot_chunk_bytes", "size of a snapshot's chunk in one message; 0: 16 KiB", 0, 1 << 30},
      {"scan_page_rows", "rows after which a scan returns a resume span; 0: no limit", 0,
       1'000'000},
      {"max_restarts", "how often a transaction that cannot refresh restarts in a new epoch", 0,
       TxnMeta::kMaxEpoch},
      {"lock_wait_queues", "writers that wait for a key get it in the order of their arrival"},
      {"statement_timeout_ms", "a gateway gives up a statement after this time, in ms", 10, kHourMs,
       1000},
      {"idle_timeout_ms", "a gateway rolls back a transaction whose client is silent, in ms", 10,
       kHourMs, 500},
      {"ignore_unseen_reversals", "CRDB-W1 is reported only if the clients' history shows it"},
      {"check_cleanup", "RecordsEnd also demands that old transaction records are collected"},
      {"check_aborts", "enables the checks Heartbeats and AbortsJustified"},
  };
}

std::optional<Objection> objects_to(const Setup& setup) {
  const wire::Options& options = options_of(setup);
  if (std::cmp_less(setup.servers.size(), options.replicas())) {
    return Objection{"options.replicas",
                     fmt::format("options.replicas = {} needs as many servers, but there are {}",
                                 options.replicas(), setup.servers.size())};
  }
  if (clock_spread(setup) > max_offset(setup)) {
    return Objection{
        "options.max_offset_ms",
        fmt::format("options.max_offset_ms = {} is less than the {} ms by which the scenario's "
                    "clocks can differ, drift included: raise it, or leave it unset. To break the "
                    "bound on purpose, use a clock_jump and faults.bounds.clock_error_ms",
                    options.max_offset_ms(), clock_spread(setup).count())};
  }
  const auto lag = std::chrono::ceil<milliseconds>(settings_of(setup).follower_read_lag());
  if (options.follower_reads() && options.gc_ttl_ms() <= lag.count()) {
    return Objection{"options.gc_ttl_ms",
                     fmt::format("options.gc_ttl_ms = {} collects what follower reads need, which "
                                 "are {} ms old: raise it, or lower options.closed_lag_ms",
                                 options.gc_ttl_ms(), lag.count())};
  }
  return std::nullopt;
}

ranges::Layout layout_of(const Setup& setup) {
  const wire::Options& options = options_of(setup);
  return {.servers = setup.servers,
          .replicas = static_cast<size_t>(options.replicas()),
          .first_ranges = static_cast<uint32_t>(options.ranges()),
          .splits = static_cast<uint32_t>(options.splits())};
}

Settings settings_of(const Setup& setup) {
  const wire::Options& options = options_of(setup);
  return {.layout = layout_of(setup),
          .group = ranges::group_options(setup, ranges::group_limits(options)),
          .rules = Rules(find_planted(mutants(), setup.mutant).value_or(Mutant::kNone)),
          .max_offset = max_offset(setup),
          .lease = milliseconds(options.lease_ms()),
          .heartbeat = milliseconds(options.heartbeat_ms()),
          .closed_lag = milliseconds(options.closed_lag_ms()),
          .gc_ttl = milliseconds(options.gc_ttl_ms()),
          .transfer_interval = milliseconds(options.transfer_interval_ms()),
          .split_after = milliseconds(options.split_after_ms()),
          .transfers = static_cast<uint64_t>(options.transfers()),
          .high_priority_percent = static_cast<uint64_t>(options.high_priority_percent()),
          .pipelined_writes = options.pipelined_writes(),
          .parallel_commits = options.parallel_commits(),
          .follower_reads = options.follower_reads(),
          .lock_wait_queues = options.lock_wait_queues(),
          .scan_page_rows = static_cast<uint32_t>(options.scan_page_rows()),
          .max_restarts = static_cast<uint32_t>(options.max_restarts()),
          .statement_timeout = milliseconds(options.statement_timeout_ms()),
          .idle_timeout = milliseconds(options.idle_timeout_ms()),
          .reports_expiry = options.check_aborts(),
          .extra_time = 6 * excess_delay(setup) + 2 * ranges::wait_for_shared_disk(setup)};
}

// Any servers may share a range. No fault may change a clock's rate: nothing would set it right.
Tolerance survives(const Setup& setup) {
  const Duration slack = max_offset(setup) - clock_spread(setup);
  return {.servers_down = static_cast<uint32_t>(options_of(setup).replicas() - 1) / 2,
          .survives_power_loss = true,
          .clock_error = slack / std::max<int64_t>(clock_fault_slots(setup), 1)};
}

}  // namespace seedbed::cockroach
