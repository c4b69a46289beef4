// Implements --strace: the first run during the life of a StraceOption prints a node's calls.
#pragma once

#include <optional>
#include <string>

#include "sim/guest/strace/strace.h"
#include "sim/run/scenario.h"

namespace seedbed {

class StraceOption {
 public:
  // Does nothing without a `node`. Throws ConfigError unless that node of the resolved `scenario`
  // runs a program.
  StraceOption(const std::optional<std::string>& node, const Scenario& scenario);
  // Call it after the run. Warns if no call was printed.
  void finish();

 private:
  std::optional<guest::Strace> strace_;
};

}  // namespace seedbed
