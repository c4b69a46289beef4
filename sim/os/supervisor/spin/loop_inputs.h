// LoopInputs: the memory that a spin loop reads, with its code. While that is unchanged, the parked
// thread would only repeat its cycle, so it need not be run.
#pragma once

#include <cstdint>
#include <set>

#include "sim/os/supervisor/trace/tracee.h"

namespace seedbed::guest {

class LoopInputs {
 public:
  void add(const MemoryRange& range) { ranges_.insert(range); }
  // Call it at the point of the cycle at which have_changed() will be called.
  void remember(const Tracee& tracee) { hash_ = hash_of_contents(tracee); }
  bool have_changed(const Tracee& tracee) const { return hash_ != hash_of_contents(tracee); }

 private:
  uint64_t hash_of_contents(const Tracee& tracee) const;

  std::set<MemoryRange> ranges_;
  uint64_t hash_ = 0;
};

}  // namespace seedbed::guest
