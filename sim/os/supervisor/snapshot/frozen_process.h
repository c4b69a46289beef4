// FrozenProcess: a copy of the only process of a command, from which later incarnations of the
// machine can continue. The original runs on.
//
//   if (can_freeze(kernel, process)) frozen.emplace(kernel, process, keeper);
//   if (frozen->fits(later_kernel)) frozen->thaw(later_kernel, command);
//
// All these kernels must share their Vdso. The functions throw std::runtime_error if the host
// fails.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "sim/os/supervisor/call.h"
#include "sim/os/supervisor/snapshot/saved_threads.h"

namespace seedbed::guest {

// False if the process has a signal, memory that a fork would not copy, or a descriptor other than
// of a file or of its command's streams.
bool can_freeze(const Kernel& kernel, const Process& process);

class FrozenProcess {
 public:
  // `keeper` never runs, and must outlive this object. The copy is its only process, so that
  // snapshots include it.
  FrozenProcess(Kernel& kernel, const Process& process, Kernel& keeper);
  ~FrozenProcess();
  FrozenProcess(const FrozenProcess&) = delete;
  FrozenProcess& operator=(const FrozenProcess&) = delete;

  // False if `kernel` has given one of the ids to another thread.
  bool fits(const Kernel& kernel) const;
  // Starts `command` as a fork of the copy. A thread that was waiting makes its call again.
  void thaw(Kernel& kernel, const std::shared_ptr<Command>& command) const;

 private:
  struct FrozenThread {
    ThreadAttributes attributes;
    bool is_in_call = false;
  };
  struct FrozenDescription {
    std::shared_ptr<Channel> Command::*stream = nullptr;  // null: it is a file
    std::string path = {};
    uint64_t position = 0;
    int flags = 0;
    std::map<int, bool> closes_on_exec = {};  // by descriptor
  };

  void save_descriptors(const Process& process);
  static std::shared_ptr<Description> reopen(const Call& call, const FrozenDescription& frozen);

  Kernel& keeper_;
  SavedThreads saved_;
  std::vector<FrozenThread> threads_;
  std::vector<FrozenDescription> descriptions_;
  int next_id_;
  uint64_t calls_;  // from which programs get their processor time
};

}  // namespace seedbed::guest
