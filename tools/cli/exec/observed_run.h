// ObservedRun: one run of `seedbed exec`, with what the command printed and where it stalled.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/run/run.h"
#include "tools/cli/exec/arguments.h"

namespace seedbed {

struct ObservedRun {
  // The refused system calls that may explain a failure, the latest first.
  std::vector<std::string> refused_calls() const;

  RunResult result;
  std::optional<int> exit_code;  // 128 + the signal that killed the command; nothing: no exit
  std::vector<std::pair<int, std::string>> output;  // in order, with the descriptors
  std::vector<std::string> stalls;                  // a sentence each
  std::string threads;                              // at a deadlock or the time limit
};

struct ObservedRunOptions {
  uint64_t seed = 1;
  const run::Script* script = nullptr;
  bool passes_output_on = false;  // at once, instead of keeping it
};

// Blocks. Applies --strace and --write-back.
ObservedRun observe_run(const Scenario& scenario, const ObservedRunOptions& options,
                        const ExecArguments& arguments);

}  // namespace seedbed
