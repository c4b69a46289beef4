// Time limits that do not depend on the machine's load.
//
//   const std::optional<std::string> result = run_limited(30s, [] { return build(); });
#pragma once

#include <sys/types.h>

#include <chrono>
#include <functional>
#include <optional>
#include <string>

namespace seedbed::learn {

// Blocks. Returns what `work` returns in a fork of this process, which is empty if the fork died,
// and nothing if it exceeded `limit`. What counts is the processor time of the fork and all its
// descendants, and the real time in which they all sleep; waiting for a processor does not count.
// No descendant outlives the call.
std::optional<std::string> run_limited(std::optional<std::chrono::milliseconds> limit,
                                       const std::function<std::string()>& work);

// A fork that computes a text, for callers that wait for several at once. What the fork prints goes
// to stderr.
class Worker {
 public:
  // Throws std::system_error.
  explicit Worker(const std::function<std::string()>& work);
  // Kills the fork and its descendants.
  ~Worker();
  Worker(const Worker&) = delete;
  Worker& operator=(const Worker&) = delete;

  pid_t pid() const { return pid_; }
  // For poll().
  int descriptor() const { return pipe_; }
  // Blocks unless the descriptor is readable. Returns true once result() is complete.
  bool receive();
  const std::string& result() const { return result_; }

 private:
  pid_t pid_ = 0;
  int pipe_ = -1;
  std::string result_;
};

}  // namespace seedbed::learn
