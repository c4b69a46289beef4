// The functions that the unwind tables of an ELF file describe (.eh_frame, .gcc_except_table).
//
//   for (const UnwindEntry& entry : unwind_entries_of(file)) decode(entry.begin, entry.end);
#pragma once

#include <cstdint>
#include <vector>

#include "sim/os/supervisor/code/elf_file.h"

namespace seedbed::guest::code {

struct UnwindEntry : AddressRange {
  bool has_frame_pointer = false;
  std::vector<uint64_t> landing_pads;  // where exceptions enter the function
};

// Leaves out signal trampolines, whose entries do not begin at an instruction.
std::vector<UnwindEntry> unwind_entries_of(const ElfFile& file);

}  // namespace seedbed::guest::code
