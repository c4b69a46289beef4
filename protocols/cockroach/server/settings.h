// The settings of a cluster, as spec.cc derives them from the options.
#pragma once

#include <cstdint>

#include "protocols/cockroach/kv/rules.h"
#include "protocols/parts/ranges/layout.h"
#include "protocols/raft/server/group_member.h"
#include "sim/core/time.h"

namespace seedbed::cockroach {

// How often a leaseholder does its background work, such as closing timestamps on an idle range.
inline constexpr Duration kQueueInterval = 100ms;

struct Settings {
  ranges::Layout layout;
  raft::GroupOptions group;  // without members
  Rules rules;

  Duration max_offset{};
  Duration lease{};
  Duration heartbeat{};
  Duration closed_lag{};
  Duration gc_ttl{};
  Duration transfer_interval{};
  Duration split_after{};
  uint64_t transfers = 0;  // the maximum number of lease transfers of a range
  uint64_t high_priority_percent = 0;
  bool pipelined_writes = true;
  bool parallel_commits = true;
  bool follower_reads = false;
  bool lock_wait_queues = false;
  uint32_t scan_page_rows = 0;  // 0: no limit
  uint32_t max_restarts = 0;
  Duration statement_timeout{};
  Duration idle_timeout{};
  bool reports_expiry = false;  // emits the probe SessionExpired
  // Added to the timeouts and periods that are no options, for a slow network or slow disks.
  Duration extra_time{};

  // A replica answers within this time, if only to say that it is still waiting.
  Duration attempt_timeout() const { return 200ms + extra_time; }
  Duration txn_liveness_threshold() const { return 5 * heartbeat; }
  // How far in the past a read must be for followers to serve it, as a rule.
  Duration follower_read_lag() const { return closed_lag + 2 * (kQueueInterval + extra_time); }
};

}  // namespace seedbed::cockroach
