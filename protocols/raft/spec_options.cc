#include "protocols/raft/spec_options.h"

#include <fmt/format.h>

#include <cstdint>

#include "protocols/raft/spec_transactions.h"
#include "sim/run/options.h"
#include "sim/run/progress/timing.h"

namespace seedbed::raft {

const wire::Options& default_options() { return default_options_of<wire::Options, option_specs>(); }

std::vector<OptionSpec> option_specs() {
  constexpr int64_t kDayMs = 86'400'000;
  constexpr int64_t kMaxSize = int64_t{1} << 30;
  return {
      {"election_timeout_ms", "election timeouts are drawn from once to twice this", 1, kDayMs,
       150},
      {"heartbeat_interval_ms", "time between two heartbeats of a leader", 1, kDayMs, 50},
      {"request_timeout_ms", "how long a client waits for one attempt", 0, kDayMs, 400},
      {"max_batch_bytes", "size of the entries in one message; one entry always fits", 1, kMaxSize,
       64 << 10},
      {"max_inflight", "unanswered messages with entries to one follower", 1, kMaxSize, 64},
      {"no_pre_vote", "candidates raise their term without a PreVote"},
      {"no_check_quorum", "a leader that no quorum answers does not step down"},
      {"unclamped_heartbeats", "heartbeats carry the commit index even beyond a follower's log"},
      {"reads", "how read-only queries are answered"},
      {"lease_drift_ppm", "clock drift that leases allow for; unset: no leases", 0, 999'999},
      {"founders", "servers in the first configuration; 0: all", 0, 10'000},
      {"single_server_changes", "a change of one voter needs no joint consensus"},
      {"snapshot_entries", "entries between two snapshots; 0: no snapshots", 0, kMaxSize},
      {"trailing_entries", "entries that stay in the log although a snapshot covers them", 0,
       kMaxSize},
      {"snapshot_chunk_bytes", "size of a snapshot's chunk in one message", 1, kMaxSize, 16 << 10},
      {"session_timeout_ms", "log time after which an idle session ends; 0: an hour", 0, kDayMs},
      {"max_sessions", "sessions that the state machine keeps; 0: 1024", 0, kMaxSize},
      {"twin", "each server runs a second state machine, for DeterministicApply"},
      {"max_value_bytes", "size of the longest value; 0: 1 MiB", 0, kMaxSize},
      {"judge_stability", "check StableLeader, which needs 120 election timeouts to settle"},
      {"keep_version", "upgraded servers keep the old version active, so that they can roll back"},
      {"guard", "how clients protect writes that depend on their reads"},
  };
}

std::optional<Objection> objection_to(const Setup& setup) {
  const auto& options = setup.options_as<wire::Options>();
  if (options.has_lease_drift_ppm() && options.no_check_quorum()) {
    return Objection{"options.no_check_quorum",
                     "leases need CheckQuorum: options.no_check_quorum cannot be combined with "
                     "options.lease_drift_ppm"};
  }
  if (options.guard() == wire::GUARD_COMMAND && is_optimistic(setup)) {
    return Objection{"options.guard",
                     fmt::format("options.guard = GUARD_COMMAND works for the workload bank, but "
                                 "the servers have no commands for {}",
                                 setup.workload)};
  }
  const bool needs_version_2 = is_optimistic(setup) || setup.workload == "bank";
  if (options.keep_version() && !setup.start_version.empty() && needs_version_2) {
    return Objection{"options.keep_version",
                     fmt::format("the workload {} needs version 2 of the state machine, but "
                                 "options.keep_version keeps version {} active",
                                 setup.workload, setup.start_version)};
  }
  return std::nullopt;
}

std::optional<Objection> unmet_timing(const Setup& setup) {
  const auto& options = setup.options_as<wire::Options>();
  if (auto unmet = timeout_below_period(
          {.option = "election_timeout_ms", .value_ms = options.election_timeout_ms()},
          {.option = "heartbeat_interval_ms", .value_ms = options.heartbeat_interval_ms()}))
    return unmet;
  // A command travels to the leader, and on to the followers, whose disks may be busy with a sync.
  const TimeoutNeed request{.option = "request_timeout_ms",
                            .value_ms = options.request_timeout_ms(),
                            .round_trips = 4,
                            .syncs = 4,
                            .expiries = 1};
  return first_unfit_timeout(setup, {election_timeout(options.election_timeout_ms()), request});
}

}  // namespace seedbed::raft
