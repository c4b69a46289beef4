#include "sim/guest/data/disk_callers.h"

#include <utility>

#include "sim/core/check.h"
#include "sim/core/hash.h"
#include "sim/guest/code/call_stack.h"

namespace seedbed::guest {

DiskCallers::DiskCallers() {
  CHECK(active_ == nullptr);
  active_ = this;
}

DiskCallers::~DiskCallers() { active_ = nullptr; }

DiskCaller DiskCallers::take() { return std::exchange(submitted_, {}); }

uint64_t DiskCallers::stack_of(const Tracee& tracee) {
  constexpr size_t kHashedFrames = 32;
  if (active_ == nullptr) return 0;
  uint64_t hash = 0;
  // The host's path of a private file and the address of generated code differ between nodes.
  for (const Frame& frame : call_stack_of(tracee, kHashedFrames))
    hash = mix(hash, frame.path.empty() ? 0 : frame.offset);
  return hash | 1;
}

void DiskCallers::note_submission(DiskCaller caller) {
  if (active_ != nullptr) active_->submitted_ = caller;
}

}  // namespace seedbed::guest
