// StallPlan: where and how often the threads of one run stall. See docs/reference/stalls.md.
#pragma once

#include <cstdint>

#include "sim/core/time.h"

namespace seedbed::guest {

struct StallPlan {
  enum Kind : uint8_t { kCalls = 1, kSync = 2, kMemory = 4 };

  uint8_t kinds = 0;  // 0: no thread stalls
  uint64_t seed = 0;  // selects the places
  uint32_t one_place_in = 1;
  uint32_t one_visit_in = 1;  // of a selected place, at first
  Duration longest{};         // in this run
  Duration limit{};           // in any run of the scenario
  bool is_aimed = false;      // the Port's AimedStall decides, instead of choices
  bool joins = false;  // a thread that reaches a site where another is stalled may wait with it
  bool is_in_users_go_code = false;  // a program in Go has all its sites there, and no others
};

}  // namespace seedbed::guest
