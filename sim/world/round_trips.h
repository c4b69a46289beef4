// RoundTrips: the measurements behind Env::call_adaptive(), for both implementations of Env.
//
//   const RoundTrips::Call call{.number = 7, .route = {server, type}, .least = 120ms, .sent = now};
//   ... wait for round_trips.timeout(call) ...
//   answered ? round_trips.note_answer(call, later) : round_trips.note_timeout(call);
//   round_trips.note_late_answer(7, much_later);
//
// The timeout is twice the round trip (RFC 793, section 3.7), but at least the caller's minimum.
// Each attempt has its own number, so an answer that comes after its timeout is measured too.
// Silence alone never raises a timeout: that would only delay the failover from a dead server.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>

#include "sim/core/ids.h"
#include "sim/core/time.h"

namespace seedbed {

class RoundTrips {
 public:
  // A peer and the hash of a request's type. A write may take much longer than a read.
  using Route = std::pair<NodeId, uint64_t>;

  struct Call {
    uint64_t number = 0;  // higher for later calls
    Route route;
    Duration least{};  // the caller's minimum timeout
    NodeTime sent{};
  };

  // Of the calls that have timed out, only the latest ones can be measured.
  static constexpr size_t kMaxUnanswered = 256;

  Duration timeout(const Call& call) const;

  // A response or a refusal has come in time.
  void note_answer(const Call& call, NodeTime now);
  void note_timeout(const Call& call);
  // Does nothing unless note_timeout() was told of that call, and this is its first answer.
  void note_late_answer(uint64_t number, NodeTime now);

 private:
  struct SlowAnswer {
    NodeTime arrived{};
    Duration elapsed{};
  };
  struct Measurements {
    // Follows a rise quickly, and a fall slowly. Zero while the route counts as fast.
    Duration round_trip{};
    std::optional<SlowAnswer> first_slow;  // of a fast route, since its last fast answer
    NodeTime last_fast = NodeTime::min();  // when the latest call with a fast answer was sent
    // The most that the round trip may become by the answers that arrive before `burst_end`.
    Duration ceiling{};
    NodeTime burst_end = NodeTime::min();
  };

  void measure(const Call& call, NodeTime now);
  Duration longest_round_trip() const;

  bool has_had_slow_route_ = false;
  std::map<Route, Measurements> routes_;  // empty until the first slow answer
  std::map<uint64_t, Call> unanswered_;   // by number
};

}  // namespace seedbed
