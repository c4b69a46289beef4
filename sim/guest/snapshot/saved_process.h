// SavedProcess: a supervised process that never runs again, and of which each branch gets a fork. A
// fork has the memory, with its breakpoints, but only one thread. The others are made anew.
//
//   SavedProcess saved(kernel, process);
//   saved.fork_copy();
//   if (fork() == 0) saved.adopt_copy();   // `process` now stands for the copy
//
// All functions throw std::runtime_error with the obstacle.
#pragma once

#include <csignal>
#include <cstdint>
#include <string>
#include <vector>

#include "sim/guest/kernel.h"

namespace seedbed::guest {

class SavedProcess {
 public:
  // The arguments must outlive this object.
  SavedProcess(Kernel& kernel, Process& process);

  // Leaves a copy that is stopped, has no tracer, and is a child of the caller.
  void fork_copy();
  // Call it in a fork of the process that has called fork_copy().
  void adopt_copy();

  // The first thread of the saved process.
  const Tracee& original() const { return original_; }
  // Makes that thread execute `call`, which must succeed.
  void execute(const SystemCall& call) { require(original_, call); }

 private:
  // What only Linux knows of a thread.
  struct SavedThread {
    Thread* thread = nullptr;
    std::string vector_registers;
    uint64_t signal_mask = 0;
    Address robust_list = 0;
    stack_t signal_stack{};
  };

  void save_thread(Thread& thread);
  void restore_thread(const SavedThread& saved, Tracee copy) const;
  int64_t inject(Tracee& tracee, const SystemCall& call) const;
  void require(Tracee& tracee, const SystemCall& call) const;

  Kernel& kernel_;
  Process& process_;
  Tracee original_{0};
  Address after_call_ = 0;  // follows an instruction that makes a system call
  std::vector<SavedThread> threads_;
  pid_t copy_ = 0;
};

}  // namespace seedbed::guest
