// The processor that programs see: x86-64-v3 with AES, and one vendor, model and set of caches.
// Programs then choose the same code on every host. A feature that the host lacks stays hidden.
#pragma once

#include <cstdint>
#include <optional>

#include "sim/os/supervisor/trace/arch.h"

namespace seedbed::guest {

arch::CpuidResult virtual_cpuid(uint32_t leaf, uint32_t subleaf);
// The result of xgetbv: the kinds of registers that programs may use.
uint32_t virtual_register_kinds();
// The value of an entry of the auxiliary vector, if that type describes the processor.
std::optional<uint64_t> virtual_auxiliary_value(uint64_t type);

}  // namespace seedbed::guest
