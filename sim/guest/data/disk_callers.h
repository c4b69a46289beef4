// DiskCallers: in a run that has one, the supervisor takes the call stack of each disk operation of
// a program. A run is the same with it and without.
//
//   DiskCallers callers;
//   own_inputs(scenario).disk_callers = &callers;
//   if (event.kind == EventKind::kDiskSubmit) stacks.insert(callers.take().stack);
#pragma once

#include <cstdint>
#include <utility>

#include "sim/guest/data/storage.h"

namespace seedbed::guest {

class Tracee;

struct DiskCaller {
  uint64_t stack = 0;  // a hash that is the same in every process and run; 0: no stack
  // One call can make several operations, such as a write and its sync.
  FileOperation::Kind operation{};
};

class DiskCallers {
 public:
  // The caller of the operation that is being submitted. It has no stack unless it is a program.
  DiskCaller take() { return std::exchange(submitted_, {}); }

  // --- For the supervisor. Without an object, these return 0 and do nothing. ---

  static uint64_t stack_of(const Tracee& tracee);
  static void note_submission(DiskCaller caller);

 private:
  DiskCaller submitted_;
};

}  // namespace seedbed::guest
