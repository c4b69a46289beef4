#include "protocols/primary_backup/spec_options.h"

#include <cstdint>

#include "sim/run/options.h"

namespace seedbed::primary_backup {

const wire::Options& default_options() { return default_options_of<wire::Options, option_specs>(); }

std::vector<OptionSpec> option_specs() {
  constexpr int64_t kHourMs = 3'600'000;
  constexpr int64_t kMaxEntries = 1'000'000'000;
  return {
      {"authority", "the first servers, which choose the primary; the rest are replicas", 1, 9'999,
       3},
      {"policy", "which disks must have a write before it is acknowledged"},
      {"semi_sync", "backups that SEMI_SYNC waits for, or all if there are fewer", 0, 9'999, 1},
      {"reads", "which replicas answer a get"},
      {"staleness_ms", "how stale the answer to a BOUNDED get may be", 0, kHourMs, 500},
      {"lease_ms", "how long a backup promises to follow no other primary", 1, kHourMs, 300},
      {"heartbeat_ms", "time between two messages of an idle primary", 1, kHourMs, 60},
      {"request_timeout_ms", "how long a client waits for one attempt", 0, kHourMs, 400},
      {"checkpoint_every", "entries between two checkpoints", 1, kMaxEntries, 48},
      {"retained_entries", "entries that stay in the log although a checkpoint covers them", 0,
       kMaxEntries, 24},
      {"drift_ppm", "clock drift that leases allow for", 0, 500'000, 1000},
      {"backup_timeout_ms", "how long SEMI_SYNC and ALL wait for backups; 0: for ever", 0, kHourMs},
      {"entries_per_message", "entries in one message from the primary, at most", 1, kMaxEntries,
       64},
      {"max_in_flight", "writes that wait for their commit before more are refused", 1, kMaxEntries,
       1000},
      {"check_steady_state", "check SteadyState; needs a lease well above heartbeat and latency"},
  };
}

}  // namespace seedbed::primary_backup
