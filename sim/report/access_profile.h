// The access pattern of a history from Seedbed or another tool: operation mix, latencies and
// contention per key.
//
//   profile_access(history).keys.front()       // the key that is used most
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/history/history.h"

namespace seedbed {

struct FunctionProfile {
  std::string function;
  uint64_t calls = 0;
  uint64_t ok = 0;
  Duration median{};  // latency of the operations that ended ok
  Duration longest{};
};

// Each step of a transaction counts for its own key.
struct KeyProfile {
  std::string key;
  uint64_t reads = 0;
  uint64_t writes = 0;
  uint64_t clients = 0;
  // Operations that began during another on this key, where at least one of the two was a write.
  uint64_t conflicts = 0;
};

struct AccessProfile {
  std::vector<FunctionProfile> functions;  // by name
  std::vector<KeyProfile> keys;            // the most used first
};

AccessProfile profile_access(const History& history);

}  // namespace seedbed
