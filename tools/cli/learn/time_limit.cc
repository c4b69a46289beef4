#include "tools/cli/learn/time_limit.h"

#include "sim/explore/child.h"

namespace seedbed::learn {

Worker::Worker(const std::function<std::string()>& work)
    : Forked([&] {
        become_child();
        return work();
      }) {}

std::optional<std::string> run_limited(std::optional<std::chrono::milliseconds> limit,
                                       const std::function<std::string()>& work) {
  return Worker(work).wait(limit);
}

}  // namespace seedbed::learn
