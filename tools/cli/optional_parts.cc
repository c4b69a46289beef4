// Linked only with the optional parts. A lean program has the stand-in of tools/cli/lean.
#include "tools/cli/common/partial_program.h"

namespace seedbed {

void require_optional_parts() {}

}  // namespace seedbed
