// Extremes: the most that runs have seen of each message, disk operation and timer. A test bed does
// not find what never occurs: where no message is older than a lease, nobody tests the lease.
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

// Machines that died at a moment in the life of a message, operation or timer.
struct Deaths {
  uint64_t times = 0;
  // How close to it the closest came. Where a moment lasts, such as "while it waited": how much of
  // it was left, or had passed.
  std::optional<Duration> nearest;

  void add(uint64_t more, Duration distance);
};

struct Extreme {
  enum class Subject : uint8_t { kMessage, kDisk, kTimer };
  // Moments at which machines die, a place in `deaths` each.
  enum Moment : size_t {
    kSenderAfter = 0,     // of a message: so long after it had sent it
    kReceiverBefore = 1,  // so long before it would have received it; it was on its way
    kReceiverAfter = 2,   // so long after it received it
    kDuring = 0,          // of the others: while the operation ran, or the timer had not fired yet
    kAfter = 1,           // so long after it had completed, or fired
    kUnsynced = 2,        // of what changes a disk: it had completed, and no sync covered it
  };
  static constexpr size_t kMoments = 3;
  // A death that follows something counts if it comes no later than that.
  static constexpr Duration kClose = 1ms;

  Subject subject{};
  std::string name;    // "raft.Vote.Request", "write wal/*", "sleep in checkpoint"
  uint64_t times = 0;  // sent, submitted, set
  Duration longest{};  // from sending to delivery, from submission to completion; how late it fired
  // Between the first delivery of a message and the last: of a copy, or of the same request when
  // its client asked again. None: each came once at most.
  std::optional<Duration> oldest_copy;
  std::array<Deaths, kMoments> deaths{};
};

// By subject and name, each once.
using Extremes = std::vector<Extreme>;

// Adds what other runs have seen.
void merge(Extremes& all, const Extremes& more);

void store(const Extremes& extremes, google::protobuf::RepeatedPtrField<explore::Extreme>* stored);
Extremes extremes_from(const google::protobuf::RepeatedPtrField<explore::Extreme>& stored);

}  // namespace seedbed
