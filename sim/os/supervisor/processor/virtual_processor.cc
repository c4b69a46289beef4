// The leaves and bits are those of appendix E of the AMD64 Architecture Programmer's Manual,
// volume 3. The vendor is AMD because glibc then learns the caches from a few questions, and each
// question costs a trap.
#include "sim/os/supervisor/processor/virtual_processor.h"

#include <elf.h>

#include <array>
#include <initializer_list>
#include <string_view>

namespace seedbed::guest {
namespace {

using arch::CpuidResult;

constexpr uint32_t feature_bits(std::initializer_list<int> numbers) {
  uint32_t bits = 0;
  for (const int number : numbers) bits |= 1U << number;
  return bits;
}

constexpr uint32_t kExtended = 0x80000000;
constexpr uint32_t kStateSizesLeaf = 0xd;
constexpr uint32_t kLastExtendedLeaf = kExtended + 0x1e;
constexpr uint32_t kSignature = 0x00800f12;  // family 23, model 1
constexpr uint32_t kCacheLineBytes = 64;

// SSE3, PCLMULQDQ, SSSE3, FMA, CMPXCHG16B, SSE4.1, SSE4.2, MOVBE, POPCNT, AES, XSAVE, OSXSAVE, AVX
// and F16C
constexpr uint32_t kBasicEcx = feature_bits({0, 1, 9, 12, 13, 19, 20, 22, 23, 25, 26, 27, 28, 29});
// x87, TSC, CMPXCHG8B, CMOV, CLFLUSH, MMX, FXSR, SSE and SSE2
constexpr uint32_t kBasicEdx = feature_bits({0, 4, 8, 15, 19, 23, 24, 25, 26});
constexpr uint32_t kStructuredEbx = feature_bits({3, 5, 8});       // BMI1, AVX2 and BMI2
constexpr uint32_t kExtendedEcx = feature_bits({0, 5});            // LAHF and LZCNT
constexpr uint32_t kExtendedEdx = feature_bits({11, 20, 27, 29});  // SYSCALL, NX, RDTSCP, 64 bits
constexpr uint32_t kHasCacheLeaf = feature_bits({22});
constexpr uint32_t kHasSteadyCounter = feature_bits({8});
constexpr uint32_t kHasAvx = feature_bits({28});

// The sixteen bytes of `text` from `offset`, in the order of the registers.
CpuidResult text_in_registers(std::string_view text, size_t offset = 0) {
  std::array<uint32_t, 4> words{};
  if (offset < text.size()) text.copy(reinterpret_cast<char*>(&words), sizeof(words), offset);
  return {words[0], words[1], words[2], words[3]};
}

CpuidResult vendor_and_last_leaf(uint32_t last_leaf) {
  const CpuidResult name = text_in_registers("AuthenticAMD");
  return {.eax = last_leaf, .ebx = name.eax, .ecx = name.ecx, .edx = name.ebx};
}

// One subleaf for each cache: data and instructions of level 1, then levels 2 and 3.
CpuidResult cache_properties(uint32_t subleaf) {
  struct Cache {
    uint32_t type, level, ways, kibibytes;
  };
  constexpr Cache kCaches[] = {{1, 1, 8, 32}, {2, 1, 8, 32}, {3, 2, 8, 512}, {3, 3, 16, 8192}};
  if (subleaf >= std::size(kCaches)) return {};
  const Cache& cache = kCaches[subleaf];
  return {.eax = cache.type | cache.level << 5 | 1U << 8,
          .ebx = (cache.ways - 1) << 22 | (kCacheLineBytes - 1),
          .ecx = cache.kibibytes * 1024 / cache.ways / kCacheLineBytes - 1};
}

// A host answers a leaf beyond its last one with the bits of another.
CpuidResult features_of_host(uint32_t leaf, uint32_t subleaf = 0) {
  const bool has_leaf = leaf <= arch::host_cpuid(leaf & kExtended, 0).eax;
  return has_leaf ? arch::host_cpuid(leaf, subleaf) : CpuidResult();
}

}  // namespace

CpuidResult virtual_cpuid(uint32_t leaf, uint32_t subleaf) {
  switch (leaf) {
    case 0: return vendor_and_last_leaf(kStateSizesLeaf);
    case 1:
      return {.eax = kSignature,
              .ebx = kCacheLineBytes / 8 << 8,
              .ecx = features_of_host(leaf).ecx & kBasicEcx,
              .edx = features_of_host(leaf).edx & kBasicEdx};
    case 7: return {.ebx = subleaf == 0 ? features_of_host(leaf).ebx & kStructuredEbx : 0};
    // xsave writes the host's registers, so programs must reserve the host's sizes.
    case kStateSizesLeaf: return features_of_host(leaf, subleaf);
    case kExtended: return vendor_and_last_leaf(kLastExtendedLeaf);
    case kExtended + 1:
      return {.eax = kSignature,
              .ecx = (features_of_host(leaf).ecx & kExtendedEcx) | kHasCacheLeaf,
              .edx = features_of_host(leaf).edx & kExtendedEdx};
    case kExtended + 2:
    case kExtended + 3:
    case kExtended + 4:
      return text_in_registers("Seedbed virtual processor", size_t{16} * (leaf - kExtended - 2));
    // The caches of cache_properties() again, in an older form.
    case kExtended + 5: return {.ecx = 0x20080140, .edx = 0x20080140};
    case kExtended + 6: return {.ecx = 0x02006140, .edx = 0x00408140};
    case kExtended + 7: return {.edx = kHasSteadyCounter};
    case kExtended + 8: return {.eax = 0x3030};  // addresses have 48 bits
    case kExtended + 0x1d: return cache_properties(subleaf);
    default: return {};
  }
}

uint32_t virtual_register_kinds() {
  return (virtual_cpuid(1, 0).ecx & kHasAvx) != 0 ? 0b111 : 0b11;  // AVX, SSE and x87
}

std::optional<uint64_t> virtual_auxiliary_value(uint64_t type) {
  constexpr uint64_t kMinimalSignalStackType = 51;  // AT_MINSIGSTKSZ
  switch (type) {
    case AT_HWCAP: return virtual_cpuid(1, 0).edx;
    case AT_HWCAP2: return 0;
    // Enough for a signal frame with the registers of AVX-512.
    case kMinimalSignalStackType: return 4096;
    default: return std::nullopt;
  }
}

}  // namespace seedbed::guest
