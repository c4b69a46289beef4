// Work that a command does in another process, outside any run.
//
//   Forked build([] { return compile(); });
//   const std::optional<std::string> log = build.wait(30s);
#pragma once

#include <sys/types.h>

#include <chrono>
#include <functional>
#include <optional>
#include <string>

namespace seedbed {

// A fork of this process that computes a string. What the fork prints goes to stderr.
class Forked {
 public:
  // Throws std::system_error.
  explicit Forked(const std::function<std::string()>& work);
  // Kills the fork and its descendants.
  ~Forked();
  Forked(const Forked&) = delete;
  Forked& operator=(const Forked&) = delete;

  // Blocks. Returns result(), or nothing if the fork exceeds `limit`. The limit counts the
  // processor time of the fork and its descendants, and the real time in which they all sleep.
  // Waiting for a processor does not count.
  std::optional<std::string> wait(std::optional<std::chrono::milliseconds> limit);

  pid_t pid() const { return pid_; }
  // For poll(), to wait for several forks at once.
  int descriptor() const { return pipe_; }
  // Blocks unless the descriptor is readable. Returns true once result() is complete.
  bool receive();
  // What `work` returned. Empty if `work` threw, or if the fork died.
  const std::string& result() const { return result_; }

 private:
  pid_t pid_ = 0;
  int pipe_ = -1;
  std::string result_;
};

}  // namespace seedbed
