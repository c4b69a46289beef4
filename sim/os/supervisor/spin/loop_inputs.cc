#include "sim/os/supervisor/spin/loop_inputs.h"

#include <algorithm>

#include "sim/core/hash.h"

namespace seedbed::guest {

// Adjacent ranges, such as those of instructions, are read together.
uint64_t LoopInputs::hash_of_contents(const Tracee& tracee) const {
  uint64_t hash = 0;
  for (auto range = ranges_.begin(); range != ranges_.end();) {
    const Address begin = range->begin;
    Address end = begin;
    for (; range != ranges_.end() && range->begin <= end; ++range)
      end = std::max(end, range->begin + range->size);
    hash = quick_hash(tracee.read_available(begin, end - begin), hash);
  }
  return hash;
}

}  // namespace seedbed::guest
