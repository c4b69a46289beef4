#include "sim/os/supervisor/trace/code_mappings.h"

#include "sim/os/supervisor/trace/memory_map.h"

namespace seedbed::guest {

std::vector<CodeMapping> code_mappings_of(pid_t thread) {
  std::vector<CodeMapping> mappings;
  for (const MemoryRegion& region : memory_map_of(thread)) {
    if (!region.allows('x')) continue;
    const bool has_path = region.name.starts_with('/') && !region.is_deleted();
    mappings.push_back({region.begin, region.end, region.offset, has_path ? region.name : "",
                        region.allows('w') || region.allows('s')});
  }
  return mappings;
}

}  // namespace seedbed::guest
