// seedbed regress: every kept reproducer, with its mutant and without.
#pragma once

#include <optional>
#include <string>

#include "tools/cli/ci/report_files.h"
#include "tools/cli/common/context.h"

namespace seedbed {

struct RegressArguments {
  std::optional<std::string> directory;
  std::optional<std::string> nearby;
  std::optional<std::string> record;
  ReportArguments reports;
  bool renew = false;
  bool json = false;
};

// Blocks. Returns the exit code. Throws ConfigError for bad arguments.
int regress(const RegressArguments& arguments, const Context& context);

}  // namespace seedbed
