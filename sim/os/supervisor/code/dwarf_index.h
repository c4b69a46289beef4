// DwarfIndex: finds functions and lines in the DWARF of an ELF file. It opens no other file.
//
//   const DwarfPlace place = DwarfIndex(file).place_at(0x11a9);
#pragma once

#include <elfutils/libdw.h>

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "sim/os/supervisor/code/elf_file.h"
#include "sim/os/supervisor/code/known_names.h"
#include "sim/os/supervisor/code/listings.h"

namespace seedbed::guest::code {

// What is unknown is empty or 0.
struct DwarfPlace {
  std::string_view function;  // mangled if the compiler has recorded that name
  bool is_inlined = false;
  std::string file;
  int line = 0;
  // Where the outermost function is defined.
  std::string definition_file;
  int definition_line = 0;
};

class DwarfIndex {
 public:
  explicit DwarfIndex(const ElfFile& file);

  // Inlined code from a file that `is_skipped` counts as its caller's.
  DwarfPlace place_at(uint64_t address, bool (*is_skipped)(std::string_view) = is_library_source);
  // Visits ranges of addresses, except in units of Go.
  void for_each_line(const LineVisitor& visit) const;

 private:
  struct Scope : AddressRange {
    Dwarf_Die die;
  };

  static void add_ranges(Dwarf_Die die, std::vector<Scope>& scopes);
  static void add_functions(Dwarf_Die parent, int depth, std::vector<Scope>& functions);

  std::unique_ptr<Dwarf, int (*)(Dwarf*)> dwarf_{nullptr, dwarf_end};
  std::vector<Scope> units_;                           // sorted
  std::map<Dwarf_Off, std::vector<Scope>> functions_;  // sorted, for the units searched so far
};

}  // namespace seedbed::guest::code
