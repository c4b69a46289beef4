// An answer is slow if it takes longer than the caller's minimum timeout.
//
// Invariants:
//   1. A fast route becomes slow only by two slow answers whose calls did not overlap. One pause of
//      the peer, or one delayed message, therefore changes no timeout. Only a new route needs
//      just one slow answer, if another route is slow already.
//   2. One answer at most doubles the round trip of a slow route. So do all the answers that a
//      clogged link releases at once, within the minimum timeout.
#include "sim/world/round_trips.h"

#include <algorithm>

namespace seedbed {
namespace {

// A route that has just turned out to be slow, or has no measurements, gets at most this round
// trip. A short overload must not leave a timeout of many seconds behind.
Duration longest_guess(const RoundTrips::Call& call) {
  return std::max<Duration>(call.least, std::chrono::milliseconds(500));
}

}  // namespace

// A route without measurements is probably as slow as the others.
Duration RoundTrips::timeout(const Call& call) const {
  if (!has_had_slow_route_) return call.least;
  const auto known = routes_.find(call.route);
  const Duration round_trip = known == routes_.end()
                                  ? std::min(longest_round_trip(), longest_guess(call))
                                  : known->second.round_trip;
  return std::max(call.least, 2 * round_trip);
}

Duration RoundTrips::longest_round_trip() const {
  Duration longest{};
  for (const auto& [route, measured] : routes_) longest = std::max(longest, measured.round_trip);
  return longest;
}

void RoundTrips::note_answer(const Call& call, NodeTime now) {
  if (!routes_.empty()) measure(call, now);
}

// If the peer is only slow, its late answer will raise the round trip again.
void RoundTrips::note_timeout(const Call& call) {
  if (unanswered_.size() == kMaxUnanswered) unanswered_.erase(unanswered_.begin());
  unanswered_.emplace(call.number, call);
  if (routes_.empty()) return;
  const Duration round_trip = timeout(call) / 2 * 3 / 4;
  routes_[call.route].round_trip = 2 * round_trip > call.least ? round_trip : Duration::zero();
}

void RoundTrips::note_late_answer(uint64_t number, NodeTime now) {
  if (const auto late = unanswered_.extract(number)) measure(late.mapped(), now);
}

void RoundTrips::measure(const Call& call, NodeTime now) {
  const Duration elapsed = now - call.sent;
  const auto [entry, is_new] = routes_.try_emplace(call.route);
  Measurements& route = entry->second;
  if (is_new) route.round_trip = std::min(elapsed, longest_round_trip());

  if (route.round_trip > Duration::zero()) {
    if (now >= route.burst_end) {
      route.ceiling = route.round_trip * 2;
      route.burst_end = now + call.least;
    }
    route.round_trip = std::clamp(std::min(elapsed, route.ceiling), route.round_trip * 7 / 8,
                                  route.round_trip * 2);
    if (2 * route.round_trip <= call.least) route = {};
  } else if (elapsed <= call.least) {
    route.first_slow.reset();
    route.last_fast = std::max(route.last_fast, call.sent);
  } else if (call.sent < route.last_fast) {
    return;  // a later call has overtaken this one
  } else if (!route.first_slow) {
    route.first_slow = SlowAnswer{.arrived = now, .elapsed = elapsed};
  } else if (call.sent >= route.first_slow->arrived) {
    route = {.round_trip = std::min({elapsed, route.first_slow->elapsed, longest_guess(call)})};
    route.ceiling = route.round_trip;
    route.burst_end = now + call.least;
    has_had_slow_route_ = true;
  }
}

}  // namespace seedbed
