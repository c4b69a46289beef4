// WorkerProcess: a forked child that makes runs for its parent, which can end it in the middle of
// one. Its programs and its temporary files go with it.
//
//   WorkerProcess worker([](const MessageSocket& parent) { parent.send("done"); });
//   if (wait_for_any({&worker}, is_late)) use(worker.socket().receive());
#pragma once

#include <sys/types.h>

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/os/process/message_socket.h"

namespace seedbed {

class WorkerProcess {
 public:
  using Work = std::function<void(const MessageSocket& parent)>;

  // Runs `work` in the child, whose stdout goes to stderr. Throws std::system_error.
  explicit WorkerProcess(const Work& work);
  // Kills the child, unless it has ended.
  ~WorkerProcess();
  WorkerProcess(const WorkerProcess&) = delete;
  WorkerProcess& operator=(const WorkerProcess&) = delete;

  pid_t pid() const { return pid_; }
  const MessageSocket& socket() const { return socket_; }
  // Blocks. Lets the child's receive() fail, and waits for its end. The processor time of its
  // programs then counts for this process.
  void finish();

 private:
  pid_t pid_ = -1;
  MessageSocket socket_;
  std::string folder_;  // the child's TemporaryRoot; empty if none could be made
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
