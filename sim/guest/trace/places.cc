#include "sim/guest/trace/places.h"

#include <cxxabi.h>
#include <elf.h>
#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <memory>
#include <sstream>
#include <vector>

#include "sim/guest/trace/vdso.h"

namespace seedbed::guest {
namespace {

// Reads parts of an ELF file. Whatever lies outside of the file is empty.
class ElfFile {
 public:
  explicit ElfFile(const std::string& path) : file_(path, std::ios::binary | std::ios::ate) {
    size_ = file_ ? static_cast<uint64_t>(file_.tellg()) : 0;
    const auto headers = table<Elf64_Ehdr>(0, 1);
    if (!headers.empty() && std::memcmp(headers[0].e_ident, ELFMAG, SELFMAG) == 0)
      header_ = headers[0];
  }

  template <class T>
  std::vector<T> table(uint64_t offset, uint64_t count) {
    if (offset > size_ || count > (size_ - offset) / sizeof(T)) return {};
    std::vector<T> rows(count);
    file_.seekg(static_cast<std::streamoff>(offset));
    file_.read(reinterpret_cast<char*>(rows.data()),
               static_cast<std::streamsize>(count * sizeof(T)));
    return rows;
  }
  std::vector<Elf64_Phdr> segments() { return table<Elf64_Phdr>(header_.e_phoff, header_.e_phnum); }
  std::vector<Elf64_Shdr> sections() { return table<Elf64_Shdr>(header_.e_shoff, header_.e_shnum); }

 private:
  std::ifstream file_;
  uint64_t size_ = 0;
  Elf64_Ehdr header_{};
};

std::string demangled(const std::string& name) {
  if (!name.starts_with("_Z")) return name;
  const std::unique_ptr<char, void (*)(void*)> plain(
      abi::__cxa_demangle(name.c_str(), nullptr, nullptr, nullptr), std::free);
  return plain == nullptr ? name : plain.get();
}

// The name of the function at the link-time `address`; empty if no symbol covers it.
std::string function_at(ElfFile& file, Address address) {
  const std::vector<Elf64_Shdr> sections = file.sections();
  for (const Elf64_Shdr& section : sections) {
    const bool has_symbols = section.sh_type == SHT_SYMTAB || section.sh_type == SHT_DYNSYM;
    if (!has_symbols || section.sh_link >= sections.size()) continue;
    for (const Elf64_Sym& symbol :
         file.table<Elf64_Sym>(section.sh_offset, section.sh_size / sizeof(Elf64_Sym))) {
      if (ELF64_ST_TYPE(symbol.st_info) != STT_FUNC || address - symbol.st_value >= symbol.st_size)
        continue;
      const Elf64_Shdr& strings = sections[section.sh_link];
      std::vector<char> names = file.table<char>(strings.sh_offset, strings.sh_size);
      names.push_back('\0');
      return symbol.st_name < names.size() ? demangled(&names[symbol.st_name]) : "";
    }
  }
  return "";
}

std::string describe_offset(const std::string& path, uint64_t offset) {
  ElfFile file(path);
  Address address = offset;
  for (const Elf64_Phdr& segment : file.segments()) {
    if (segment.p_type == PT_LOAD && offset - segment.p_offset < segment.p_filesz)
      address = offset - segment.p_offset + segment.p_vaddr;
  }
  const std::string place =
      fmt::format("{}+{:#x}", std::filesystem::path(path).filename().string(), address);
  const std::string function = function_at(file, address);
  return function.empty() ? place : fmt::format("{} ({})", function.substr(0, 120), place);
}

}  // namespace

std::string describe_place(pid_t process, Address address) {
  if (address - kVdsoAddress < kVdsoBytes) return "a reading of the clock";
  std::ifstream maps(fmt::format("/proc/{}/maps", process));
  for (std::string line; std::getline(maps, line);) {
    Address begin = 0;
    Address end = 0;
    uint64_t offset = 0;
    char dash = 0;
    std::string permissions;
    std::istringstream(line) >> std::hex >> begin >> dash >> end >> permissions >> offset;
    const size_t path = line.find('/');
    if (begin <= address && address < end && path != std::string::npos)
      return describe_offset(line.substr(path), address - begin + offset);
  }
  return "generated code";
}

bool may_use_random_instruction(const std::string& path) {
  ElfFile file(path);
  const std::vector<Elf64_Phdr> segments = file.segments();
  return std::any_of(segments.begin(), segments.end(), [&](const Elf64_Phdr& segment) {
    if (segment.p_type != PT_LOAD || (segment.p_flags & PF_X) == 0) return false;
    const std::vector<char> code = file.table<char>(segment.p_offset, segment.p_filesz);
    return arch::has_random_instruction({code.data(), code.size()});
  });
}

}  // namespace seedbed::guest
