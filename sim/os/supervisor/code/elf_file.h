// ElfFile: a mapped 64-bit ELF file. Addresses are those of link time. Whatever is missing or
// malformed is empty, and so is all of a file that cannot be read or has another format.
//
//   const ElfFile file("/usr/bin/redis-server");
//   const std::string_view first_instructions = file.bytes_at(file.header().e_entry);
#pragma once

#include <libelf.h>

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/os/supervisor/code/address_range.h"

namespace seedbed::guest::code {

struct Symbol : AddressRange {
  std::string_view name;  // mangled
};

// A pointer that the loader writes.
struct Relocation : AddressRange {
  uint64_t target = 0;      // 0 if it is in another file
  std::string_view symbol;  // may be empty
};

class ElfFile {
 public:
  explicit ElfFile(const std::string& path);
  ~ElfFile();
  ElfFile(const ElfFile&) = delete;
  ElfFile& operator=(const ElfFile&) = delete;

  Elf* handle() const { return elf_; }  // may be null
  std::string_view bytes() const { return bytes_; }
  const Elf64_Ehdr& header() const { return header_; }

  const std::vector<Elf64_Phdr>& loaded_segments() const { return loaded_; }
  const Elf64_Phdr* segment_at(uint64_t address) const;
  AddressRange segment_of_type(uint32_t type) const;
  AddressRange section(std::string_view name) const;

  std::string_view bytes_of(const Elf64_Phdr& segment) const;
  // From `address` to the end of its segment.
  std::string_view bytes_at(uint64_t address) const;
  // Returns `offset` itself if no segment holds it.
  uint64_t address_of(uint64_t offset) const;
  // Empty unless the range has bytes, and all of them are in one read-only code segment.
  std::optional<uint64_t> offset_of_code(const AddressRange& range) const;

  std::optional<uint64_t> dynamic_entry(int64_t tag) const;
  std::string_view soname() const;
  // Both are sorted by address. Among aliases, find_range() finds the first in the file.
  const std::vector<Symbol>& function_symbols() const;
  const std::vector<Relocation>& relocations() const;
  // The address of a variable that the file defines for other files; 0 if there is none.
  uint64_t exported_variable(std::string_view name) const;
  // The pointer that is stored at `address`, after relocation.
  uint64_t pointer_at(uint64_t address) const;

 private:
  std::string_view bytes_of(const Elf64_Shdr& section) const;
  std::string_view dynamic_table(int64_t tag) const;

  Elf* elf_ = nullptr;
  std::string_view bytes_;
  Elf64_Ehdr header_{};
  std::vector<Elf64_Phdr> loaded_;
  std::vector<Elf64_Phdr> other_segments_;
  std::vector<Elf64_Shdr> sections_;
  std::string_view section_names_;
  mutable std::optional<std::vector<Symbol>> symbols_;
  mutable std::optional<std::vector<Relocation>> relocations_;
  mutable std::optional<std::map<std::string_view, uint64_t>> variables_;
};

}  // namespace seedbed::guest::code
