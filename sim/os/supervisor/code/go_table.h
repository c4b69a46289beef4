// GoTable: the table of functions and lines (pclntab) that Go 1.16 and later keep even in stripped
// programs. Go's runtime/symtab.go defines the format.
//
//   if (const GoFunction* function = find_range(table.functions(), address))
//     print(table.name_of(*function), table.line_at(*function, address));
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "sim/os/supervisor/code/elf_file.h"
#include "sim/os/supervisor/code/listings.h"

namespace seedbed::guest::code {

struct GoFunction : AddressRange {
  std::string_view record;  // the runtime's `_func`, after its entry address
};

class GoTable {
 public:
  explicit GoTable(const ElfFile& file);

  // Sorted by address; empty if the file has no table.
  const std::vector<GoFunction>& functions() const { return functions_; }

  std::string_view name_of(const GoFunction& function) const;
  // Where the function continues after a recovered panic; its entry if it defers nothing.
  static uint64_t recovery_address(const GoFunction& function);

  // These describe the innermost inlined function. What is unknown is empty or 0.
  std::string_view name_at(const GoFunction& function, uint64_t address) const;
  std::string_view file_at(const GoFunction& function, uint64_t address) const;
  int line_at(const GoFunction& function, uint64_t address) const;
  // An address with the line that calls that function; `address` itself if none is inlined.
  uint64_t call_site_at(const GoFunction& function, uint64_t address) const;
  // The bytes between the stack pointer and the return address; negative if unknown.
  int frame_size_at(const GoFunction& function, uint64_t address) const;

  // Visits ranges of addresses.
  void for_each_line(const LineVisitor& visit) const;

 private:
  struct InlinedCall {
    uint32_t name = 0;       // 0: there is none
    uint32_t call_site = 0;  // from the function's entry
  };

  InlinedCall inlined_call_at(const GoFunction& function, uint64_t address) const;
  // Returns false unless the runtime's `moduledata` is at that address.
  bool read_module(uint64_t module);
  // Looks up `address` in the table that the record's word number `field` names; -1 if absent.
  int32_t look_up(size_t field, const GoFunction& function, uint64_t address) const;
  std::string_view file_name(const GoFunction& function, int32_t number) const;

  const ElfFile& file_;
  int format_ = 0;  // the minor version of Go that introduced it: 16, 18 or 20
  std::string_view names_;
  std::string_view units_;
  std::string_view files_;
  std::string_view values_;
  uint64_t function_data_ = 0;  // `moduledata.gofunc`
  std::vector<GoFunction> functions_;
};

}  // namespace seedbed::guest::code
