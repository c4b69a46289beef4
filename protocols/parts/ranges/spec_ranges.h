// What the specs of systems on key ranges have in common.
//
//   spec.checks = join_checks({ranges::raft_checks(layout_of), ranges::timestamp_checks(watch)});
//   ranges::set_words(spec, content, caption);
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "protocols/parts/ranges/checks/ledger.h"
#include "protocols/raft/server/group_member.h"
#include "sim/run/protocol.h"

namespace seedbed::ranges {

using LayoutOf = std::function<Layout(const Setup& setup)>;
using Watch = std::function<Watched(const Setup& setup)>;
using EventText = std::function<std::string(const TraceEvent& event)>;

struct GroupLimits {
  uint64_t snapshot_entries = 0;
  uint64_t max_batch_bytes = 0;       // a follower's window scales with it; 0: Raft's default
  uint64_t snapshot_chunk_bytes = 0;  // 0: Raft's default
};

// Reads the limits from a system's options of the same names.
template <class Options>
GroupLimits group_limits(const Options& options) {
  return {.snapshot_entries = static_cast<uint64_t>(options.snapshot_entries()),
          .max_batch_bytes = static_cast<uint64_t>(options.max_batch_bytes()),
          .snapshot_chunk_bytes = static_cast<uint64_t>(options.snapshot_chunk_bytes())};
}

// The options of a range's Raft group, but for its members: set `config.voters` for each range.
raft::GroupOptions group_options(const Setup& setup, const GroupLimits& limits);

// The ranges of a server share its disk, so a sync waits for those of the others. Returns how much
// longer that takes than on a fast disk.
Duration wait_for_shared_disk(const Setup& setup);
// How long a client runs transactions for one attempt, on the scenario's network and disks.
Duration attempt_timeout(const Setup& setup);

// Raft's checks and Coherent, on every range that the layout allows.
std::vector<CheckSpec> raft_checks(const LayoutOf& layout_of);

// The ledger that the checks of a run share.
LedgerPtr ledger_of(const Setup& setup, const Watch& watch);
// DisjointLeases, SnapshotReads and ExternalConsistency (checks/invariants.h), without assumptions.
// `weakness_of` gives the last one's `weakness`, and may be empty.
std::vector<CheckSpec> timestamp_checks(
    const Watch& watch, const std::function<std::string(const Setup&)>& weakness_of = {});

// Sets `content`, `caption` and `leads`. The two functions get events without their component, and
// return an empty text for those that Raft should describe.
void set_words(ProtocolSpec& spec, const EventText& content, const EventText& caption);

}  // namespace seedbed::ranges
