// Config: the options of one cluster, and the placement that follows from them.
#pragma once

#include <cstddef>
#include <string_view>
#include <vector>

#include "protocols/event_log/core/rules.h"
#include "sim/core/hash.h"
#include "sim/core/time.h"

namespace seedbed::event_log {

// How long a server holds a request for which it has nothing new. Callers wait at least 200 ms.
inline constexpr Duration kLongPoll = 120ms;

// The most records in one send_all.
inline constexpr uint64_t kMaxSendAll = 100;

// `seedbed list options event_log` describes the fields.
struct Config {
  std::vector<NodeId> servers;
  Partition partitions = 1;
  size_t replicas = 1;
  size_t min_insync = 1;
  bool acks_all = true;
  bool unclean_election = false;
  Duration session_timeout{};
  Duration replica_lag{};
  Duration group_timeout{};
  size_t batch_records = 1;
  size_t compact_every = 0;
  uint64_t snapshot_entries = 1;
  Duration flush_interval{};
  size_t max_in_flight = 1;
  Offset retention = 0;
  bool visible_losses_only = false;
  Rules rules;
  Duration extra_time{};  // for each request of a client, on a slow network or slow disks

  bool confirms_before_sync() const { return flush_interval > Duration::zero(); }
  // True if an option allows one of the weaknesses.
  bool may_lose() const { return !acks_all || unclean_election || confirms_before_sync(); }
  // The sequence number of an operation's first record. A send_all uses the following ones too.
  uint64_t first_sequence(uint64_t operation) const {
    return max_in_flight > 1 ? operation * kMaxSendAll : operation;
  }

  // The first is the partition's first leader.
  std::vector<NodeId> replicas_of(Partition partition) const {
    std::vector<NodeId> nodes;
    for (size_t i = 0; i < replicas; ++i)
      nodes.push_back(servers[(partition + i) % servers.size()]);
    return nodes;
  }
  std::vector<NodeId> controllers() const { return replicas_of(0); }
  Partition partition_of(std::string_view key) const {
    return static_cast<Partition>(hash_bytes(key) % partitions);
  }
};

template <class List, class Value>
bool lists(const List& list, const Value& value) {
  for (const auto& element : list) {
    if (element == value) return true;
  }
  return false;
}

}  // namespace seedbed::event_log
