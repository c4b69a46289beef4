#include "sim/os/supervisor/code/debug_information.h"

#include "sim/os/supervisor/code/elf_file.h"

namespace seedbed::guest {

bool has_debug_information(const std::string& path) {
  const code::ElfFile file(path);
  return file.section(".debug_info").size() > 0 || file.section(".zdebug_info").size() > 0;
}

}  // namespace seedbed::guest
