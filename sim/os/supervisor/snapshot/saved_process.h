// SavedProcess: a supervised process that never runs again, and of which each branch gets a fork.
//
//   SavedProcess saved(kernel, process);
//   saved.fork_copy();
//   if (fork() == 0) saved.adopt_copy();   // `process` now stands for the copy
//
// All functions throw std::runtime_error with the obstacle.
#pragma once

#include <optional>
#include <vector>

#include "sim/os/supervisor/kernel.h"
#include "sim/os/supervisor/snapshot/saved_threads.h"
#include "sim/os/supervisor/trace/memory_map.h"

namespace seedbed::guest {

class SavedProcess {
 public:
  // The arguments must outlive this object.
  SavedProcess(Kernel& kernel, Process& process);

  // Lets copies have the memory that the program has marked with MADV_DONTFORK or MADV_WIPEONFORK.
  // Each copy gets those marks again. `regions` is the detailed map of the process.
  void copy_in_forks(const std::vector<MemoryRegion>& regions);
  // Leaves a copy that is stopped, has no tracer, and has the parent of the saved process.
  void fork_copy();
  // Call it in a fork of the process that has called fork_copy().
  void adopt_copy();

  // For each page of a shared `region`, whether it may hold anything but zeros. A read would
  // allocate the others. Nothing if Linux cannot tell.
  std::optional<std::vector<bool>> used_pages_of(const MemoryRegion& region);

  // The first thread of the saved process.
  const Tracee& original() { return threads_.original(); }
  // Makes that thread execute `call`, which must succeed.
  void execute(const SystemCall& call) { threads_.require(threads_.original(), call); }

 private:
  Kernel& kernel_;
  Process& process_;
  SavedThreads threads_;
  std::vector<SystemCall> marks_;  // the calls of madvise(2) that each copy repeats
  pid_t copy_ = 0;
};

}  // namespace seedbed::guest
