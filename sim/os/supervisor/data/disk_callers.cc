#include "sim/os/supervisor/data/disk_callers.h"

#include "sim/core/hash.h"
#include "sim/os/process/host/program_inputs.h"
#include "sim/os/supervisor/code/call_stack.h"

namespace seedbed::guest {

uint64_t DiskCallers::stack_of(const Tracee& tracee) {
  constexpr size_t kHashedFrames = 32;
  if (ProgramScope::inputs().disk_callers == nullptr) return 0;
  uint64_t hash = 0;
  // The host's path of a private file and the address of generated code differ between nodes.
  for (const Frame& frame : call_stack_of(tracee, kHashedFrames))
    hash = mix(hash, frame.path.empty() ? 0 : frame.offset);
  return hash | 1;
}

void DiskCallers::note_submission(DiskCaller caller) {
  if (DiskCallers* const own = ProgramScope::inputs().disk_callers) own->submitted_ = caller;
}

}  // namespace seedbed::guest
