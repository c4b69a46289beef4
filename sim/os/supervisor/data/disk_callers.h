// DiskCallers: in a run that has one, the supervisor takes the call stack of each disk operation of
// a program. A run is the same with it and without.
//
//   DiskCallers callers;
//   own_inputs(scenario).disk_callers = &callers;
//   if (event.kind == EventKind::kDiskSubmit) stacks.insert(callers.take().stack);
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/core/event.h"
#include "sim/os/supervisor/data/storage.h"

namespace seedbed::guest {

class Tracee;

struct DiskCaller {
  uint64_t stack = 0;  // a hash that is the same in every process and run; 0: no stack
  // One call can make several operations, such as a write and its sync.
  FileOperation::Kind operation{};
};

// A write or a change of a name that a power cut could still undo.
struct UnsyncedChange {
  NodeId disk{};           // the node of its event disk_submit
  uint64_t operation = 0;  // the id of that event
  Time made{};
  std::string path;
  std::string bytes;  // of a write, or its last ones
};

class DiskCallers {
 public:
  // The caller of the operation that is being submitted. It has no stack unless it is a program.
  DiskCaller take() { return std::exchange(submitted_, {}); }

  // If present, it gets the latest such changes of a node right before each `send` with data.
  std::optional<std::vector<UnsyncedChange>> unsynced;

  // --- For the supervisor. Without an object, these return 0 and do nothing. ---

  static uint64_t stack_of(const Tracee& tracee);
  static void note_submission(DiskCaller caller);

 private:
  DiskCaller submitted_;
};

}  // namespace seedbed::guest
