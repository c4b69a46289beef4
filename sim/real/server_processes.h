// ServerProcesses: the servers of a scenario as child processes. They end with this object, and
// also if this process is killed.
#pragma once

#include <sys/types.h>

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/core/ids.h"
#include "sim/os/process/spawned.h"

namespace seedbed::real {

// The program and arguments that run one server. It must write to stdout once it listens.
using ServerCommand = std::function<std::vector<std::string>(NodeId server)>;

// A server process that ended without a call of ServerProcesses::kill().
struct ServerExit {
  NodeId server{};
  std::string how;        // "exited with status 1"
  std::string last_line;  // on its stderr
};

class ServerProcesses {
 public:
  // Starts the servers 1 to `count`. `log` gets each line that they write to stderr.
  ServerProcesses(size_t count, ServerCommand command, std::function<void(std::string_view)> log);

  // Starts a server that is not running. Throws std::system_error.
  void start(NodeId server);
  // Sends SIGKILL, and waits until the process is gone.
  void kill(NodeId server);
  void signal(NodeId server, int signal_number);

  // Reads the servers' output, and returns a server that has ended, if there is one. Call it
  // often: a server blocks when its stderr is full.
  std::optional<ServerExit> poll();

  // As of the last poll().
  bool all_listen() const;
  pid_t pid(NodeId server) const { return slot(server).process->pid(); }

 private:
  struct Slot {
    std::unique_ptr<Spawned> process;  // null while the server is down
    bool listens = false;
    std::string errors;  // the incomplete last line of its stderr
    std::string last_line;
  };

  Slot& slot(NodeId server) { return slots_.at(number(server) - 1); }
  const Slot& slot(NodeId server) const { return slots_.at(number(server) - 1); }
  void read_output(Slot& slot);

  ServerCommand command_;
  std::function<void(std::string_view)> log_;
  std::vector<Slot> slots_;
};

}  // namespace seedbed::real
