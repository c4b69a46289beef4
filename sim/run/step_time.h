// The mean delays of a scenario's network and disks.
#pragma once

#include <algorithm>

#include "sim/core/time.h"
#include "sim/run/defaults.h"

namespace seedbed {

// The mean, between the nodes that are furthest apart.
inline Duration round_trip_time(const run::Scenario& data) {
  const run::Network& network = data.network();
  const Duration latency =
      1us * std::max(VALUE_OR_DEFAULT(network, latency_mean_us), network.latency_min_us());
  return 2 * latency + (data.zones() > 1 ? network.zone_round_trip_ms() : 0) * 1ms;
}

inline Duration sync_time(const run::Scenario& data) {
  return 1us * VALUE_OR_DEFAULT(data.disk(), sync_mean_us).max();
}

// A step of a protocol is a round trip and a sync.
inline Duration step_time(const run::Scenario& data) {
  return round_trip_time(data) + sync_time(data);
}

}  // namespace seedbed
