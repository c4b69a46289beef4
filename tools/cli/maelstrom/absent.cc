#include <cstdio>

#include "tools/cli/common/exit_code.h"
#include "tools/cli/maelstrom/command.h"

namespace seedbed {

int run_maelstrom_command(const std::vector<std::string>& /*arguments*/,
                          const std::string& /*called*/) {
  std::fputs("seedbed: error: this program was built without maelstrom: use tools/seedbed\n",
             stderr);
  return kExitUsage;
}

}  // namespace seedbed
