#include "sim/os/supervisor/code/places.h"

#include "sim/os/supervisor/code/binary.h"
#include "sim/os/supervisor/code/demangle.h"
#include "sim/os/supervisor/code/symbols.h"
#include "sim/os/supervisor/trace/code_mappings.h"
#include "sim/os/supervisor/trace/vdso.h"

namespace seedbed::guest {

std::string describe_place(pid_t process, Address address) {
  if (address - kVdsoAddress < kVdsoBytes) return "a reading of the clock";
  const std::vector<CodeMapping> mappings = code_mappings_of(process);
  const CodeMapping* mapping = code::find_range(mappings, address);
  if (mapping == nullptr) return SourcePlace().text();
  SourcePlace place{.binary = mapping->path.substr(mapping->path.rfind('/') + 1)};
  code::with_binary(mapping->path, [&](const code::Binary& binary) {
    place.address = binary.file.address_of(address - mapping->begin + mapping->offset);
    if (const code::Symbol* symbol =
            code::find_range(binary.file.function_symbols(), place.address))
      place.function = code::demangle(symbol->name);
  });
  return place.text();
}

bool may_use_random_instruction(const std::string& path) {
  const code::ElfFile file(path);
  for (const Elf64_Phdr& segment : file.loaded_segments()) {
    if ((segment.p_flags & PF_X) != 0 && arch::has_random_instruction(file.bytes_of(segment)))
      return true;
  }
  return false;
}

}  // namespace seedbed::guest
