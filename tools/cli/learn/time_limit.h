// Time limits that do not depend on the machine's load.
//
//   const std::optional<std::string> result = run_limited(30s, [] { return build(); });
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <string>

#include "sim/os/process/forked.h"

namespace seedbed::learn {

// Blocks. Runs `work` in a Worker, and returns what Forked::wait() returns. No descendant outlives
// the call.
std::optional<std::string> run_limited(std::optional<std::chrono::milliseconds> limit,
                                       const std::function<std::string()>& work);

// A fork for a learner's code. It dies with this process, ignores Ctrl-C and leaves no core file.
class Worker : public Forked {
 public:
  explicit Worker(const std::function<std::string()>& work);
};

}  // namespace seedbed::learn
