// Command: one of several programs that run in the same Guest, with all the processes that it
// starts. Guest::start() makes one.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "sim/os/supervisor/root/command_purpose.h"
#include "sim/os/supervisor/stream.h"

namespace seedbed::guest {

struct Command {
  // True once all its processes have ended. A daemon outlives its first process.
  bool has_ended() const { return processes == 0; }
  // The program reads the end of its input, after what has been written.
  void close_input() const {
    input->writer_closed = true;
    ++input->reader_wakeups;
  }

  std::shared_ptr<Channel> input = std::make_shared<Channel>(Channel::kUnlimited);
  std::shared_ptr<Channel> output = std::make_shared<Channel>(Channel::kUnlimited);
  std::shared_ptr<Channel> errors = std::make_shared<Channel>(Channel::kUnlimited);

  int first_process = 0;
  int processes = 0;  // that have not ended
  // As wait(2) reports them: of the first process, and of the process that ended last.
  std::optional<int> status;
  std::optional<int> last_status;
  // If it continues a template: the call with which that ends, such as "openat of /data".
  std::string template_end = {};
  std::string directory = {};  // in which it has started
  CommandPurpose purpose = CommandPurpose::kOfNode;
};

// "exited with status 1", or "was killed by signal 11 (Segmentation fault)".
std::string describe_status(int status);
// For a Diagnosis: "status 1" or "signal 11"; empty without a status.
std::string process_end_of(std::optional<int> status);

}  // namespace seedbed::guest
