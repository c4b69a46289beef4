// SavedThreads: what only Linux knows about the threads of a process. A fork has the memory of the
// process, but only one thread, so the others are made anew from this.
//
//   SavedThreads saved(kernel, process);
//   std::vector<Tracee> copies = saved.recreate_in(saved.fork_of(saved.original()), kernel.vdso);
//
// All functions throw std::runtime_error with the obstacle.
#pragma once

#include <csignal>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/os/supervisor/kernel.h"

namespace seedbed::guest {

[[noreturn]] void fail_as_refused(std::string_view what, int error);

class SavedThreads {
 public:
  // The threads can run again only with the tracees of restore_originals().
  SavedThreads(Kernel& kernel, const Process& process);

  // The first thread of the saved process.
  Tracee& original() { return threads_.front().original; }

  // These take a thread of the saved process or of a fork, wherever it is stopped.
  int64_t inject(Tracee& tracee, const SystemCall& call) const;
  void require(Tracee& tracee, const SystemCall& call) const;  // which must succeed
  Tracee fork_of(Tracee& tracee) const;

  // Both return threads in their saved states, in the order of Kernel::threads_of().
  std::vector<Tracee> recreate_in(Tracee fork, Vdso& vdso) const;
  std::vector<Tracee> restore_originals() const;

 private:
  struct SavedThread {
    Tracee original;
    Registers registers;
    bool is_at_call_entry = false;
    bool is_leader = false;
    std::string vector_registers;
    uint64_t signal_mask = 0;
    Address robust_list = 0;
    stack_t signal_stack{};
  };

  void save(const Thread& thread, Vdso& vdso);
  Tracee restore(const SavedThread& saved, Tracee tracee) const;

  Address after_call_ = 0;  // follows an instruction that makes a system call
  std::vector<SavedThread> threads_;
};

}  // namespace seedbed::guest
