#include "tools/cli/common/partial_program.h"
#include "tools/cli/maelstrom/command.h"

namespace seedbed {

int run_maelstrom_command(const std::vector<std::string>& /*arguments*/,
                          const std::string& /*called*/) {
  throw ProtocolNotLinked{"maelstrom"};
}

}  // namespace seedbed
