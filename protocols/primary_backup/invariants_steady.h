// SteadyState: notices mechanisms that do nothing, where a failover or a retry would cover for
// them.
#pragma once

#include <memory>

#include "protocols/primary_backup/invariants.h"
#include "protocols/primary_backup/primary_backup.pb.h"

namespace seedbed::primary_backup {

struct SteadyTiming {
  Duration extra_time{};  // to become steady or idle, on a slow network or slow disks
  // If the timeouts do not fit, a service that never becomes steady only lacks progress.
  bool has_fitting_timeouts = true;
};

// A primary keeps to `entries_per_message` and `max_in_flight`, and knows the outcome of its
// writes. Some time after all servers are healed:
//   - no primary steps down, and no backup needs a snapshot while the service is idle;
//   - an idle primary sends a backup about one message for each heartbeat;
//   - a replica does not refuse one read after the other;
//   - an idle replica has applied fewer than `checkpoint_every` entries since its checkpoint.
std::unique_ptr<Checker> make_steady_state(Disks disks, const wire::Options& options,
                                           const SteadyTiming& timing = {});

}  // namespace seedbed::primary_backup
