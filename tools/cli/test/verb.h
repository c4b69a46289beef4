// seedbed test: replay the kept reproducers, hunt, shrink the first finding, and keep it.
#pragma once

#include "tools/cli/common/context.h"

namespace seedbed {

void add_test(CLI::App& app, const Context& context, Command* chosen);

}  // namespace seedbed
