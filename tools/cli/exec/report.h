// What `seedbed exec` has found, as text and as JSON.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/driver/flaky/search.h"
#include "sim/driver/replay/reproduction.h"
#include "tools/cli/coverage/code_coverage.h"
#include "tools/cli/exec/arguments.h"

namespace seedbed {

struct ExecReport : CommandResult {
  std::string repeat_seed;  // commands
  std::string repeat_shrunk;
  std::string pack_command;
  CodeCoverage coverage;
  std::optional<Reproduction> reproduction;    // of --replay
  std::vector<ExecReport> other_reports = {};  // of `others`
};

// The name in JSON: "pass", "fail".
const char* name_of_exec_outcome(ExitCode outcome);

// With --json, prints one object. Otherwise stdout gets only what the command has printed there.
void print_exec_report(const ExecReport& report, const ExecArguments& arguments);

// " with stalls of at most 2 ms"; empty for 0.
std::string stall_limit_text(int max_stall_ms);

}  // namespace seedbed
