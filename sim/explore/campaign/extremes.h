// Extremes: the longest delays and closest crashes that runs reached for each message, disk
// operation and timer. They reveal coverage gaps: if no message outlives a lease, the lease is
// untested.
//
//   ExtremesWatch watch(servers);
//   runner.run(scenario, seed, {.watchers = {&watch}});
//   merge(all, watch.extremes());
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/core/time.h"
#include "sim/explore/extremes.pb.h"

namespace seedbed {

// The node crashes at one point in the lifetime of a message, disk operation or timer.
struct Deaths {
  uint64_t times = 0;
  // The distance of the closest crash from that point. For an interval, such as a wait, this is the
  // time remaining or elapsed.
  std::optional<Duration> nearest;

  void add(uint64_t more, Duration distance);
};

struct Extreme {
  enum class Subject : uint8_t { kMessage, kDisk, kTimer };
  // Crash points, used as indices into `deaths`.
  enum Moment : size_t {
    kSenderAfter = 0,     // message: the sender crashed after sending
    kReceiverBefore = 1,  // message: the receiver crashed while it was in flight
    kReceiverAfter = 2,   // message: the receiver crashed after delivery
    kDuring = 0,          // disk or timer: while the operation or timer was pending
    kAfter = 1,           // disk or timer: after it completed or fired
    kUnsynced = 2,        // disk: after a change completed, before a sync covered it
  };
  static constexpr size_t kMoments = 3;
  // A crash counts as following an event if it occurs within this time.
  static constexpr Duration kClose = 1ms;

  Subject subject{};
  std::string name;    // "raft.Vote.Request", "write wal/*", "sleep in checkpoint"
  uint64_t times = 0;  // sent, submitted, set
  Duration longest{};  // maximum latency of a message or disk operation, or lateness of a timer
  // The longest time between a message's first delivery and that of a duplicate or client retry.
  // Unset if no message was delivered twice.
  std::optional<Duration> oldest_copy;
  std::array<Deaths, kMoments> deaths{};
};

// One entry per subject and name, sorted.
using Extremes = std::vector<Extreme>;

// Adds what other runs have seen.
void merge(Extremes& all, const Extremes& more);

void store(const Extremes& extremes, google::protobuf::RepeatedPtrField<explore::Extreme>* stored);
Extremes extremes_from(const google::protobuf::RepeatedPtrField<explore::Extreme>& stored);

}  // namespace seedbed
