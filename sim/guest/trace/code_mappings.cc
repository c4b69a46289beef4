#include "sim/guest/trace/code_mappings.h"

#include <fmt/format.h>

#include <fstream>
#include <sstream>

namespace seedbed::guest {

std::vector<CodeMapping> code_mappings_of(pid_t thread) {
  std::vector<CodeMapping> mappings;
  std::ifstream maps(fmt::format("/proc/{}/maps", thread));
  for (std::string line; std::getline(maps, line);) {
    std::string permissions = line.substr(line.find(' ') + 1, 4);  // "r-xp"
    if (permissions.find('x') == std::string::npos) continue;
    CodeMapping& mapping = mappings.emplace_back();
    char dash = 0;
    std::istringstream(line) >> std::hex >> mapping.begin >> dash >> mapping.end >> permissions >>
        mapping.offset;
    mapping.may_change = permissions.find_first_of("ws") != std::string::npos;
    const size_t path = line.find('/');
    if (path != std::string::npos && !line.ends_with(" (deleted)"))
      mapping.path = line.substr(path);
  }
  return mappings;
}

}  // namespace seedbed::guest
