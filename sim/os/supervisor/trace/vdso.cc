#include "sim/os/supervisor/trace/vdso.h"

#include <elf.h>
#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <new>
#include <system_error>

#include "sim/core/check.h"
#include "sim/os/process/host_limits.h"

namespace seedbed::guest {
namespace {

constexpr size_t kMaxSymbols = 8;
constexpr size_t kScratchOffset = 2 * kPageBytes;

struct VersionDefinition {
  Elf64_Verdef definition;
  Elf64_Verdaux name;
};

// The C library accepts a vDSO only as one segment whose addresses equal its file offsets.
struct VdsoImage {
  Elf64_Ehdr header;
  std::array<Elf64_Phdr, 2> segments;
  std::array<Elf64_Dyn, 9> dynamic;
  std::array<Elf64_Sym, kMaxSymbols> symbols;
  struct {
    uint32_t buckets;
    uint32_t symbols;
    uint32_t first;
    std::array<uint32_t, kMaxSymbols> next;
  } hash;
  std::array<VersionDefinition, 2> versions;
  std::array<Elf64_Half, kMaxSymbols> symbol_versions;
  std::array<char, 256> strings;
  std::array<char, 1024> code;
};
static_assert(sizeof(VdsoImage) <= kPageBytes);

// The hash function of the System V ABI.
uint32_t elf_hash(std::string_view name) {
  uint32_t hash = 0;
  for (const char c : name) {
    hash = (hash << 4) + static_cast<uint8_t>(c);
    hash = (hash ^ ((hash & 0xf0000000) >> 24)) & 0x0fffffff;
  }
  return hash;
}

void write_headers(VdsoImage& image, uint16_t machine) {
  image.header = {.e_ident = {ELFMAG0, ELFMAG1, ELFMAG2, ELFMAG3, ELFCLASS64, ELFDATA2LSB, 1},
                  .e_type = ET_DYN,
                  .e_machine = machine,
                  .e_version = EV_CURRENT,
                  .e_phoff = offsetof(VdsoImage, segments),
                  .e_ehsize = sizeof(Elf64_Ehdr),
                  .e_phentsize = sizeof(Elf64_Phdr),
                  .e_phnum = 2,
                  .e_shentsize = sizeof(Elf64_Shdr)};
  constexpr size_t kDynamic = offsetof(VdsoImage, dynamic);
  image.segments = {{{PT_LOAD, PF_R | PF_X, 0, 0, 0, kPageBytes, kPageBytes, kPageBytes},
                     {PT_DYNAMIC, PF_R, kDynamic, kDynamic, kDynamic, sizeof(image.dynamic),
                      sizeof(image.dynamic), alignof(Elf64_Dyn)}}};
  image.dynamic = {{{DT_HASH, {offsetof(VdsoImage, hash)}},
                    {DT_SYMTAB, {offsetof(VdsoImage, symbols)}},
                    {DT_SYMENT, {sizeof(Elf64_Sym)}},
                    {DT_STRTAB, {offsetof(VdsoImage, strings)}},
                    {DT_STRSZ, {sizeof(image.strings)}},
                    {DT_VERDEF, {offsetof(VdsoImage, versions)}},
                    {DT_VERDEFNUM, {image.versions.size()}},
                    {DT_VERSYM, {offsetof(VdsoImage, symbol_versions)}},
                    {DT_NULL, {0}}}};
}

void write_library(VdsoImage& image) {
  const arch::VdsoCode code = arch::vdso_code();
  CHECK(code.bytes.size() <= image.code.size() && code.functions.size() < kMaxSymbols);
  write_headers(image, code.machine);
  std::copy(code.bytes.begin(), code.bytes.end(), image.code.begin());
  uint32_t strings_end = 1;
  const auto add_string = [&](std::string_view text) {
    const uint32_t offset = strings_end;
    std::copy(text.begin(), text.end(), image.strings.begin() + offset);
    strings_end += text.size() + 1;
    return offset;
  };
  const auto version = [&](Elf64_Half index, std::string_view name) {
    const bool is_base = index == 1;
    return VersionDefinition{
        {VER_DEF_CURRENT, static_cast<Elf64_Half>(is_base ? VER_FLG_BASE : 0), index, 1,
         elf_hash(name), sizeof(Elf64_Verdef), is_base ? uint32_t{sizeof(VersionDefinition)} : 0},
        {add_string(name), 0}};
  };
  image.versions = {version(1, "linux-vdso.so.1"), version(2, code.version)};
  // One bucket chains all symbols, from the last to the first.
  uint32_t index = 0;
  for (const auto& function : code.functions) {
    ++index;
    image.symbols[index] = {.st_name = add_string(function.name),
                            .st_info = ELF64_ST_INFO(STB_GLOBAL, STT_FUNC),
                            .st_shndx = 1,
                            .st_value = offsetof(VdsoImage, code) + function.offset};
    image.symbol_versions[index] = 2;
    image.hash.next[index] = index - 1;
  }
  image.hash.buckets = 1;
  image.hash.symbols = index + 1;
  image.hash.first = index;
}

}  // namespace

Vdso::Vdso() : descriptor_(memfd_create("vdso", MFD_CLOEXEC)) {
  map();
  write_library(*new (memory_) VdsoImage{});
  new (memory_ + kPageBytes) ClockPage;
}

Vdso::Vdso(int other_descriptor) : descriptor_(fcntl(other_descriptor, F_DUPFD_CLOEXEC, 0)) {
  map();
}

void Vdso::map() {
  void* memory = MAP_FAILED;
  if (descriptor_ >= 0 && ftruncate(descriptor_, kVdsoBytes) == 0)
    memory = mmap(nullptr, kVdsoBytes, PROT_READ | PROT_WRITE, MAP_SHARED, descriptor_, 0);
  if (memory == MAP_FAILED) {
    const int error = note_host_error(errno);
    close(descriptor_);
    throw std::system_error(error, std::generic_category(), "memfd_create");
  }
  note_descriptor(descriptor_);
  memory_ = static_cast<char*>(memory);
}

Vdso::~Vdso() {
  munmap(memory_, kVdsoBytes);
  close(descriptor_);
}

Address Vdso::stage(std::string_view text) {
  const size_t size = text.copy(memory_ + kScratchOffset, kVdsoBytes - kScratchOffset - 1);
  memory_[kScratchOffset + size] = '\0';
  return kVdsoAddress + kScratchOffset;
}

}  // namespace seedbed::guest
