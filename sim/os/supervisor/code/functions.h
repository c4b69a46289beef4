// The functions of an ELF file that may get breakpoints, and what calls of functions do.
//
//   for (const Function& function : functions_of(file, go)) ...
//   if (Callees(file, go).role_at(target) == Role::kSync) ...
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "sim/os/supervisor/code/eh_frame.h"
#include "sim/os/supervisor/code/go_table.h"
#include "sim/os/supervisor/code/known_names.h"

namespace seedbed::guest::code {

struct Function : UnwindEntry {
  bool is_go = false;
  bool is_runtime = false;
  bool is_cold_part = false;  // of another function
};

// The functions are sorted, not empty, disjoint, and within the bytes of read-only code segments.
std::vector<Function> functions_of(const ElfFile& file, const GoTable& go);

class Callees {
 public:
  Callees(const ElfFile& file, const GoTable& go);

  // The role of the function or PLT entry at `address`.
  Role role_at(uint64_t address) const;
  // The role of the function whose address is stored at `slot`.
  Role role_through(uint64_t slot) const;

 private:
  const ElfFile& file_;
  std::map<uint64_t, Role> roles_;  // by the address of a function or slot; without kOther
};

}  // namespace seedbed::guest::code
