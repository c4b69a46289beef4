#include "sim/os/supervisor/root/loader.h"

#include <elf.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/syscall.h>

#include <algorithm>
#include <climits>
#include <cstring>
#include <fstream>
#include <vector>

#include "sim/os/supervisor/trace/host_file.h"

namespace seedbed::guest {
namespace {

// Far from the heap, the libraries and the vDSO.
constexpr Address kMovableProgramAddress = 0x5400'0000'0000;
constexpr uint64_t kRoomForStack = 16 << 20;

struct ElfHeaders {
  Elf64_Ehdr file{};
  std::vector<Elf64_Phdr> segments;
};

// Has no segments unless the file is a 64-bit program.
ElfHeaders elf_headers_of(const Location& file) {
  ElfHeaders headers;
  std::ifstream stream = read_from_host(file.host_path());
  stream.read(reinterpret_cast<char*>(&headers.file), sizeof(headers.file));
  if (!stream || std::memcmp(headers.file.e_ident, ELFMAG, SELFMAG) != 0 ||
      headers.file.e_ident[EI_CLASS] != ELFCLASS64 ||
      headers.file.e_phentsize != sizeof(Elf64_Phdr))
    return headers;
  headers.segments.resize(headers.file.e_phnum);
  stream.seekg(static_cast<std::streamoff>(headers.file.e_phoff));
  stream.read(reinterpret_cast<char*>(headers.segments.data()),
              static_cast<std::streamsize>(headers.segments.size() * sizeof(Elf64_Phdr)));
  if (!stream) headers.segments.clear();
  return headers;
}

Address start_of_page(Address address) { return address - address % kPageBytes; }
Address end_of_page(Address address) { return start_of_page(address + kPageBytes - 1); }

uint64_t execute_for_loader(Tracee& tracee, const SystemCall& call) {
  const int64_t result = tracee.execute_at_entry_point(call);
  if (result >= 0) return result;
  throw ChildFailure(
      fmt::format("could not map a program: {}", std::strerror(static_cast<int>(-result))));
}

void map_segment(Tracee& tracee, const Elf64_Phdr& segment, Address base, uint64_t descriptor) {
  const uint64_t access = ((segment.p_flags & PF_R) != 0 ? PROT_READ : 0) |
                          ((segment.p_flags & PF_W) != 0 ? PROT_WRITE : 0) |
                          ((segment.p_flags & PF_X) != 0 ? PROT_EXEC : 0);
  const Address begin = start_of_page(base + segment.p_vaddr);
  const Address data_end = base + segment.p_vaddr + segment.p_filesz;
  const Address file_end = segment.p_filesz == 0 ? begin : end_of_page(data_end);
  const Address end = end_of_page(base + segment.p_vaddr + segment.p_memsz);
  if (file_end > begin) {
    execute_for_loader(tracee, {SYS_mmap,
                                {begin, file_end - begin, access, MAP_PRIVATE | MAP_FIXED,
                                 descriptor, start_of_page(segment.p_offset)}});
    if (segment.p_memsz > segment.p_filesz && (access & PROT_WRITE) != 0 && file_end > data_end)
      tracee.write(data_end, std::string(file_end - data_end, '\0'));
  }
  if (end <= file_end) return;
  execute_for_loader(tracee, {SYS_mmap,
                              {file_end, end - file_end, access,
                               MAP_PRIVATE | MAP_FIXED | MAP_ANONYMOUS, ~uint64_t{0}, 0}});
}

// The heap of an executed loader may begin just below the stack, and would take its room. At this
// page brk(2) fails, and the C library goes on with mmap(2).
void protect_stack_from_heap(Tracee& tracee) {
  const Address page = start_of_page(tracee.registers().stack_pointer()) - kRoomForStack;
  tracee.execute_at_entry_point(
      {SYS_mmap, {page, kPageBytes, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, ~uint64_t{0}, 0}});
}

}  // namespace

std::string loader_named_by(const Location& file) {
  const ElfHeaders headers = elf_headers_of(file);
  for (const Elf64_Phdr& segment : headers.segments) {
    if (segment.p_type != PT_INTERP) continue;
    if (headers.file.e_machine != EM_X86_64 || segment.p_filesz > PATH_MAX)
      throw CallError{ENOEXEC};
    std::string path(segment.p_filesz, '\0');
    std::ifstream stream = read_from_host(file.host_path());
    stream.seekg(static_cast<std::streamoff>(segment.p_offset)).read(path.data(), std::ssize(path));
    path.resize(std::strlen(path.c_str()));
    if (path.empty()) throw CallError{ENOEXEC};
    return path;
  }
  return "";
}

LoaderPlace place_of_loader_name(const Location& file) {
  const ElfHeaders headers = elf_headers_of(file);
  const auto found = std::ranges::find(headers.segments, PT_INTERP, &Elf64_Phdr::p_type);
  if (found == headers.segments.end()) throw CallError{ENOEXEC};
  return {found->p_offset, static_cast<int64_t>(found->p_vaddr - headers.file.e_entry)};
}

std::map<uint64_t, uint64_t> map_program(Kernel& kernel, Tracee& tracee, const Location& file,
                                         const Location& loader) {
  const ElfHeaders headers = elf_headers_of(file);
  const Address base = headers.file.e_type == ET_DYN ? kMovableProgramAddress : 0;
  std::map<uint64_t, uint64_t> vector{
      {AT_BASE, tracee.registers().instruction_pointer() - elf_headers_of(loader).file.e_entry},
      {AT_ENTRY, base + headers.file.e_entry},
      {AT_PHNUM, headers.file.e_phnum}};
  const uint64_t descriptor = execute_for_loader(
      tracee, {SYS_openat,
               {static_cast<uint64_t>(AT_FDCWD), kernel.vdso.stage(file.host_path()), O_RDONLY}});
  for (const Elf64_Phdr& segment : headers.segments) {
    if (segment.p_type != PT_LOAD) continue;
    try {
      map_segment(tracee, segment, base, descriptor);
    } catch (const CallError&) {
      throw ChildFailure(fmt::format("could not map {}, which is cut short", file.path));
    }
    if (const uint64_t offset = headers.file.e_phoff - segment.p_offset; offset < segment.p_filesz)
      vector[AT_PHDR] = base + segment.p_vaddr + offset;
  }
  execute_for_loader(tracee, {SYS_close, {descriptor}});
  protect_stack_from_heap(tracee);
  return vector;
}

}  // namespace seedbed::guest
