// Gives large mappings the addresses that any kernel gives to small ones: the highest range that is
// free. Kernels would align them for huge pages, by rules that differ between versions of Linux and
// between file systems.
#pragma once

#include <cstdint>

#include "sim/os/supervisor/trace/tracee.h"

namespace seedbed::guest {

inline constexpr uint64_t kHugePageBytes = 2 << 20;

// Which large anonymous mappings this kernel aligns.
enum class AlignedMappings : uint8_t { kNone, kWholeHugePages, kAll };
AlignedMappings mappings_that_host_aligns();

// True for an mmap(2) or mremap(2) whose address the host might align.
bool needs_placement(const SystemCall& call);

// Like Tracee::execute(), for such a call.
int64_t execute_with_placement(Tracee& tracee, const SystemCall& call);

}  // namespace seedbed::guest
