// Names the code of an ELF file, from its own symbols, DWARF or Go line table.
//
//   source_place_of("./shop", 0x11a9).text()   // "sell at shop.c:31 (shop+0x11a9)"
#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace seedbed::guest {

struct SourcePlace {
  std::string binary;    // the file's name without its folder; empty for generated code
  uint64_t address = 0;  // at link time, as objdump and addr2line take it
  std::string function;  // demangled; empty if unknown
  std::string file;      // empty if unknown
  int line = 0;
  std::string outer_function;  // into which `function` is inlined; otherwise the same
  // It is in a language's standard library. Such code that is inlined counts as its caller's.
  bool is_library = false;

  // True for `is_library`, and for the C library.
  bool is_in_system_library() const;
  // Leaves out what is unknown, and the folder of `file`.
  std::string text() const;
};

// The place of the instruction at `offset` in the host's file at `path`.
SourcePlace source_place_of(const std::string& path, uint64_t offset);
// The innermost line of the user's own code there, also if it has only inlined the instruction.
// Nothing for code without lines, and for that of a language, a module, a crate or a system header.
std::optional<SourcePlace> users_source_place_of(const std::string& path, uint64_t offset);

}  // namespace seedbed::guest
