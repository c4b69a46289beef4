#include "sim/os/supervisor/trace/placement.h"

#include <sys/mman.h>
#include <sys/syscall.h>

#include <array>

#include "sim/os/supervisor/trace/vdso.h"

namespace seedbed::guest {
namespace {

// Several mappings are all aligned only if the kernel means it. A page between them shifts the
// next free range.
bool host_aligns_mappings_of(size_t bytes) {
  constexpr size_t kTries = 4;
  const auto map = [](size_t size) {
    return mmap(nullptr, size, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  };
  bool is_aligned = true;
  for (size_t tries = 1; tries <= kTries; ++tries) {
    const std::array sizes{bytes + kHugePageBytes - tries * kPageBytes, bytes};
    const std::array mappings{map(sizes[0]), map(sizes[1])};
    is_aligned &=
        mappings[1] != MAP_FAILED && reinterpret_cast<uintptr_t>(mappings[1]) % kHugePageBytes == 0;
    for (size_t i = 0; i < sizes.size(); ++i) {
      if (mappings.at(i) != MAP_FAILED) munmap(mappings.at(i), sizes.at(i));
    }
  }
  return is_aligned;
}

// No kernel aligns a mapping of the vDSO's memfd. Returns the address, or an error.
int64_t reserve_usual_place(Tracee& tracee, Address hint, uint64_t bytes) {
  return tracee.execute(
      {SYS_mmap, {hint, bytes, PROT_NONE, MAP_PRIVATE | MAP_NORESERVE, kVdsoDescriptor, 0}});
}

}  // namespace

AlignedMappings mappings_that_host_aligns() {
  // Larger than any hole in this process, so that each try gets the end of the free space.
  constexpr size_t kBytes = 64 * kHugePageBytes;
  static const AlignedMappings kAligned =
      host_aligns_mappings_of(kBytes + kPageBytes) ? AlignedMappings::kAll
      : host_aligns_mappings_of(kBytes)            ? AlignedMappings::kWholeHugePages
                                                   : AlignedMappings::kNone;
  return kAligned;
}

bool needs_placement(const SystemCall& call) {
  const auto& arguments = call.arguments;
  if (call.number == SYS_mremap)
    return arguments[3] == MREMAP_MAYMOVE && arguments[2] >= kHugePageBytes && arguments[1] > 0;
#ifdef MAP_32BIT  // only x86-64 has it
  if ((arguments[3] & MAP_32BIT) != 0) return false;
#endif
  constexpr uint64_t kOwnPlaces = MAP_FIXED | MAP_FIXED_NOREPLACE | MAP_HUGETLB | MAP_GROWSDOWN;
  if (call.number != SYS_mmap || arguments[1] < kHugePageBytes || (arguments[3] & kOwnPlaces) != 0)
    return false;
  const AlignedMappings aligned = mappings_that_host_aligns();
  return (arguments[3] & MAP_ANONYMOUS) == 0 || aligned == AlignedMappings::kAll ||
         (aligned == AlignedMappings::kWholeHugePages && arguments[1] % kHugePageBytes == 0);
}

int64_t execute_with_placement(Tracee& tracee, const SystemCall& call) {
  const bool is_remap = call.number == SYS_mremap;
  SystemCall placed = call;
  if (is_remap) {
    placed.arguments[3] = 0;
    if (const int64_t in_place = tracee.execute(placed); in_place != -ENOMEM) return in_place;
  }
  const uint64_t bytes = call.arguments[is_remap ? 2 : 1];
  const int64_t place = reserve_usual_place(tracee, is_remap ? 0 : call.arguments[0], bytes);
  if (place < 0) return tracee.execute(call);
  placed.arguments[is_remap ? 4 : 0] = static_cast<Address>(place);
  placed.arguments[3] = call.arguments[3] | (is_remap ? MREMAP_FIXED : MAP_FIXED);
  const int64_t result = tracee.execute(placed);
  if (result < 0) tracee.execute({SYS_munmap, {static_cast<Address>(place), bytes}});
  return result;
}

}  // namespace seedbed::guest
