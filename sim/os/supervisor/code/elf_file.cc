#include "sim/os/supervisor/code/elf_file.h"

#include <fcntl.h>
#include <gelf.h>
#include <unistd.h>

#include <cerrno>

#include "sim/core/check.h"
#include "sim/core/host/shortage.h"
#include "sim/os/supervisor/code/byte_reader.h"

namespace seedbed::guest::code {

ElfFile::ElfFile(const std::string& path) {
  const auto descriptor =
      static_cast<int>(TEMP_FAILURE_RETRY(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK)));
  if (descriptor < 0) {
    note_host_error(errno);
    return;
  }
  errno = 0;
  elf_version(EV_CURRENT);
  elf_ = elf_begin(descriptor, ELF_C_READ_MMAP, nullptr);
  size_t size = 0;
  if (const char* content = elf_rawfile(elf_, &size)) bytes_ = {content, size};
  if (bytes_.empty()) note_host_error(errno);
  elf_cntl(elf_, ELF_C_FDDONE);
  ::close(descriptor);
  if (gelf_getclass(elf_) != ELFCLASS64 || value_at<char>(bytes_, EI_DATA) != ELFDATA2LSB) {
    elf_end(elf_);
    elf_ = nullptr;
    bytes_ = {};
    return;
  }
  gelf_getehdr(elf_, &header_);
  Elf64_Phdr segment{};
  for (int i = 0; i < header_.e_phnum && gelf_getphdr(elf_, i, &segment) != nullptr; ++i)
    (segment.p_type == PT_LOAD ? loaded_ : other_segments_).push_back(segment);
  Elf64_Shdr section{};
  while (gelf_getshdr(elf_getscn(elf_, sections_.size()), &section) != nullptr)
    sections_.push_back(section);
  if (size_t names = 0; elf_getshdrstrndx(elf_, &names) == 0 && names < sections_.size())
    section_names_ = bytes_of(sections_[names]);
}

ElfFile::~ElfFile() { elf_end(elf_); }

const Elf64_Phdr* ElfFile::segment_at(uint64_t address) const {
  for (const Elf64_Phdr& segment : loaded_) {
    if (address - segment.p_vaddr < segment.p_memsz) return &segment;
  }
  return nullptr;
}

AddressRange ElfFile::segment_of_type(uint32_t type) const {
  for (const Elf64_Phdr& segment : other_segments_) {
    if (segment.p_type == type) return {segment.p_vaddr, segment.p_vaddr + segment.p_memsz};
  }
  return {};
}

AddressRange ElfFile::section(std::string_view name) const {
  for (const Elf64_Shdr& section : sections_) {
    if (string_at(section_names_, section.sh_name) == name)
      return {section.sh_addr, section.sh_addr + section.sh_size};
  }
  return {};
}

std::string_view ElfFile::bytes_of(const Elf64_Phdr& segment) const {
  return bytes_from(bytes_, segment.p_offset).substr(0, segment.p_filesz);
}

std::string_view ElfFile::bytes_of(const Elf64_Shdr& section) const {
  return bytes_from(bytes_, section.sh_offset).substr(0, section.sh_size);
}

std::string_view ElfFile::bytes_at(uint64_t address) const {
  const Elf64_Phdr* segment = segment_at(address);
  if (segment == nullptr) return {};
  return bytes_from(bytes_of(*segment), address - segment->p_vaddr);
}

uint64_t ElfFile::address_of(uint64_t offset) const {
  for (const Elf64_Phdr& segment : loaded_) {
    if (offset - segment.p_offset < segment.p_filesz)
      return offset - segment.p_offset + segment.p_vaddr;
  }
  return offset;
}

std::optional<uint64_t> ElfFile::offset_of_code(const AddressRange& range) const {
  const std::string_view bytes = bytes_at(range.begin);
  if (range.begin >= range.end || range.size() > bytes.size() ||
      (segment_at(range.begin)->p_flags & (PF_X | PF_W)) != PF_X)
    return std::nullopt;
  const uint64_t offset = bytes.data() - bytes_.data();
  CHECK(offset < bytes_.size() && range.size() <= bytes_.size() - offset);
  return offset;
}

std::optional<uint64_t> ElfFile::dynamic_entry(int64_t tag) const {
  const AddressRange dynamic = segment_of_type(PT_DYNAMIC);
  ByteReader entries(bytes_at(dynamic.begin).substr(0, dynamic.size()));
  while (true) {
    const auto entry = entries.read<Elf64_Dyn>();
    if (entry.d_tag == DT_NULL) return std::nullopt;
    if (entry.d_tag == tag) return entry.d_un.d_val;
  }
}

std::string_view ElfFile::dynamic_table(int64_t tag) const {
  const std::optional<uint64_t> address = dynamic_entry(tag);
  return address ? bytes_at(*address) : std::string_view();
}

std::string_view ElfFile::soname() const {
  return string_at(dynamic_table(DT_STRTAB), dynamic_entry(DT_SONAME).value_or(0));
}

const std::vector<Symbol>& ElfFile::function_symbols() const {
  if (symbols_) return *symbols_;
  std::vector<Symbol>& symbols = symbols_.emplace();
  for (const Elf64_Shdr& section : sections_) {
    const bool has_symbols = section.sh_type == SHT_SYMTAB || section.sh_type == SHT_DYNSYM;
    if (!has_symbols || section.sh_link >= sections_.size()) continue;
    const std::string_view names = bytes_of(sections_[section.sh_link]);
    for (ByteReader rows(bytes_of(section)); !rows.rest.empty();) {
      const auto row = rows.read<Elf64_Sym>();
      const int type = ELF64_ST_TYPE(row.st_info);
      if ((type != STT_FUNC && type != STT_GNU_IFUNC) || row.st_size == 0) continue;
      symbols.push_back(
          {{row.st_value, row.st_value + row.st_size}, string_at(names, row.st_name)});
    }
  }
  std::reverse(symbols.begin(), symbols.end());
  sort_by_begin(symbols);
  return symbols;
}

const std::vector<Relocation>& ElfFile::relocations() const {
  if (relocations_) return *relocations_;
  std::vector<Relocation>& relocations = relocations_.emplace();
  const std::string_view symbols = dynamic_table(DT_SYMTAB);
  const std::string_view names = dynamic_table(DT_STRTAB);
  // A static program has no dynamic segment.
  const AddressRange of_static = symbols.empty() ? section(".rela.plt") : AddressRange{};
  for (const std::string_view table :
       {dynamic_table(DT_RELA).substr(0, dynamic_entry(DT_RELASZ).value_or(0)),
        dynamic_table(DT_JMPREL).substr(0, dynamic_entry(DT_PLTRELSZ).value_or(0)),
        bytes_at(of_static.begin).substr(0, of_static.size())}) {
    for (ByteReader rows(table); !rows.rest.empty();) {
      const auto row = rows.read<Elf64_Rela>();
      const auto symbol = value_at<Elf64_Sym>(symbols, ELF64_R_SYM(row.r_info) * sizeof(Elf64_Sym));
      switch (ELF64_R_TYPE(row.r_info)) {
        case R_X86_64_64:
        case R_X86_64_GLOB_DAT:
        case R_X86_64_JUMP_SLOT:
        case R_X86_64_RELATIVE:
        case R_X86_64_IRELATIVE:
          relocations.push_back({{row.r_offset, row.r_offset + sizeof(uint64_t)},
                                 symbol.st_value + row.r_addend,
                                 string_at(names, symbol.st_name)});
      }
    }
  }
  sort_by_begin(relocations);
  return relocations;
}

uint64_t ElfFile::exported_variable(std::string_view name) const {
  if (!variables_) {
    variables_.emplace();
    const std::string_view names = dynamic_table(DT_STRTAB);
    for (const Elf64_Shdr& section : sections_) {
      if (section.sh_type != SHT_DYNSYM) continue;
      for (ByteReader rows(bytes_of(section)); !rows.rest.empty();) {
        const auto row = rows.read<Elf64_Sym>();
        if (ELF64_ST_TYPE(row.st_info) == STT_OBJECT && row.st_shndx != SHN_UNDEF)
          variables_->emplace(string_at(names, row.st_name), row.st_value);
      }
    }
  }
  const auto found = variables_->find(name);
  return found == variables_->end() ? 0 : found->second;
}

uint64_t ElfFile::pointer_at(uint64_t address) const {
  const Relocation* relocation = find_range(relocations(), address);
  return relocation != nullptr ? relocation->target : value_at<uint64_t>(bytes_at(address));
}

}  // namespace seedbed::guest::code
