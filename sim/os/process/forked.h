// Forked: work that a command does in a copy of its own process, outside any run.
//
//   const std::optional<std::string> log = result_in_fork([] { return compile(); }, 30s);
//
//   Forked fork([](const MessageSocket& parent) { parent.send("done"); });
//   use(fork.socket().receive());
#pragma once

#include <sys/types.h>

#include <chrono>
#include <functional>
#include <optional>
#include <string>

#include "sim/os/process/message_socket.h"

namespace seedbed {

class Forked {
 public:
  using Work = std::function<void(const MessageSocket& parent)>;

  // Runs `work` in the fork, whose stdout goes to stderr. Throws std::system_error.
  explicit Forked(const Work& work);
  // Kills the fork and its descendants, unless finish() was called.
  ~Forked();
  Forked(const Forked&) = delete;
  Forked& operator=(const Forked&) = delete;

  // -1 after finish().
  pid_t pid() const { return pid_; }
  const MessageSocket& socket() const { return socket_; }
  // Blocks. Lets the fork's receive() fail, and waits for its end. The processor time of its
  // programs then counts for this process.
  void finish();

 private:
  pid_t pid_ = -1;
  MessageSocket socket_;
};

// The work of a fork that ends its descendants, and then sends what `compute` has returned.
Forked::Work sending_result_of(std::function<std::string()> compute);

// Blocks. Returns what `compute` returns in a fork; an empty string if it throws or dies. Returns
// nothing if the fork exceeds `limit`, which counts the processor time of the fork and its
// descendants, and the real time in which they all sleep. Waiting for a processor does not count.
std::optional<std::string> result_in_fork(std::function<std::string()> compute,
                                          std::optional<std::chrono::milliseconds> limit = {});

// Call it first in a fork that runs code under test. The fork then dies with its parent, and on its
// own fatal signals, without a core file. Ctrl-C reaches every process of the terminal; only the
// parent handles it.
void become_child();

}  // namespace seedbed
