// The warning about secrets in a trace.
#pragma once

#include <string>

#include "tools/cli/common/context.h"

namespace seedbed {

// Warns on stderr if the programs of a trace that was written to `path` could see real secrets.
void warn_of_secrets_in_trace(const Scenario& scenario, const std::string& path,
                              const Context& context);

}  // namespace seedbed
