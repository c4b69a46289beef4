// How clients use a system, by a history of ours or of another tool: what they ask, how long that
// takes, and on which keys they meet.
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
  Duration median{};  // of those that ended ok
  Duration longest{};
};

// Each step of a transaction counts for its own key.
struct KeyProfile {
  std::string key;
  uint64_t reads = 0;
  uint64_t writes = 0;
  uint64_t clients = 0;
  // Operations that began while another on this key was running, of which one was a write.
  uint64_t conflicts = 0;
};

struct AccessProfile {
  std::vector<FunctionProfile> functions;  // by name
  std::vector<KeyProfile> keys;            // the most used first
};

AccessProfile profile_access(const History& history);

}  // namespace seedbed
