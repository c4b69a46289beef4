// WorkerProcess: a fork that makes runs for its parent, which can end it in the middle of
// one. Its programs and its temporary files go with it.
//
//   WorkerProcess worker([](const MessageSocket& parent) { parent.send("done"); });
//   if (wait_for_any({&worker}, is_late)) use(worker.socket().receive());
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/os/process/forked.h"

namespace seedbed {

class WorkerProcess {
 public:
  using Work = Forked::Work;

  // Throws std::system_error.
  explicit WorkerProcess(const Work& work);
  // Kills the fork, unless it has ended.
  ~WorkerProcess();
  WorkerProcess(const WorkerProcess&) = delete;
  WorkerProcess& operator=(const WorkerProcess&) = delete;

  pid_t pid() const { return fork_.pid(); }
  const MessageSocket& socket() const { return fork_.socket(); }
  void finish() { fork_.finish(); }

 private:
  std::string folder_;  // the fork's TemporaryRoot; empty if none could be made
  Forked fork_;
};

// From now on, what this process and its programs print goes nowhere.
void discard_output();

// Blocks until one of `workers` has a message or has ended, and returns its position. Returns
// nothing as soon as `must_stop` holds.
std::optional<size_t> wait_for_any(const std::vector<const WorkerProcess*>& workers,
                                   const std::function<bool()>& must_stop);

// Blocks until a worker has done `work`, has died, or `must_stop` holds. Returns its last message,
// or an empty string.
std::string last_message_of(const WorkerProcess::Work& work,
                            const std::function<bool()>& must_stop);

}  // namespace seedbed
