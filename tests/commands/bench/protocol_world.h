// A protocol on its own world, without faults: servers, and clients that ask one thing after the
// other until the time is over. For benchmarks.
#pragma once

#include <benchmark/benchmark.h>

#include <functional>
#include <memory>
#include <string_view>

#include "sim/core/choice.h"
#include "sim/run/protocol.h"
#include "sim/workload/workload.h"

namespace seedbed {

struct WorldShape {
  uint32_t servers = 0;
  uint32_t clients = 0;
  Duration length{};
  Duration warm_up{};     // operations that end before do not count
  uint32_t replicas = 1;  // the first server of each so many is in the first place, and so on
  Duration distance{};    // between two places, for each message; clients are near all of them
  bool checks = false;    // all that the protocol has
  const google::protobuf::Message* options = nullptr;  // of the protocol; must outlive the runs
  std::string_view workload;                           // its kind
  // What a client asks; its own workload if it is empty.
  std::function<std::unique_ptr<Workload>(Choices& choices, NodeId client)> make_workload;
};

// What one run did.
struct WorldWork {
  uint64_t ok = 0;  // operations that ended so
  uint64_t events = 0;
  uint64_t messages = 0;  // that were sent; counted only if `count_messages`
};

// Measures runs of that shape, of which only the passing of virtual time is timed. Returns what all
// of them did.
WorldWork run_worlds(benchmark::State& state, const ProtocolSpec& spec, const WorldShape& shape,
                     bool count_messages = false);

}  // namespace seedbed
