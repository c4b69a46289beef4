// ProgramCounts: evidence about the programs of a run that no event shows. The nodes count it, and
// the check of gaps finds it in Setup::views. It is empty when a trace is judged, so no verdict may
// depend on it.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/core/ids.h"
#include "sim/core/time.h"

namespace seedbed::programs {

struct ProgramCounts {
  struct FailedLookUps {
    uint64_t total = 0;
    uint64_t max_in_one_start = 0;
  };

  struct Node {
    // A life is one execution of a server's command. Returns zero if none has begun.
    Duration end_life(Time now) {
      const Duration life = now - life_began.value_or(now);
      life_began.reset();
      longest_life = std::max(longest_life, life);
      return life;
    }

    bool has_sent_data = false;
    bool listens = false;
    uint64_t log_lines = 0;                           // of a server, only those of its command
    std::map<std::string, FailedLookUps> unresolved;  // by name

    std::map<NodeId, Time> refused_by;  // when each refused its latest connection, if it did
    uint64_t exits = 0;
    std::vector<Time> failures;  // the exits with an error that no fault of the disk explains
    std::string last_failure;    // its status and its last line
    std::optional<Time> life_began;
    Duration longest_life{};
    Duration shortest_failed_life = kForever;
  };

  std::map<NodeId, Node> nodes;  // those with sockets
};

}  // namespace seedbed::programs
