// What `seedbed exec` has found, as text and as JSON.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "tools/cli/coverage/code_coverage.h"
#include "tools/cli/cycle/reproduction.h"
#include "tools/cli/exec/observed_run.h"
#include "tools/cli/exec/stall_analysis.h"

namespace seedbed {

struct ExecReport {
  ExitCode outcome = kExitExpected;
  std::string headline;            // may be empty
  std::optional<ObservedRun> run;  // that is shown
  std::optional<uint64_t> seed;    // of that run, before it was shrunk
  uint64_t runs = 1;
  std::vector<uint64_t> failing_seeds;
  std::string stalls_heading;       // empty: the text leaves the stalls out
  bool is_shrunk = false;           // no stall of `run` can be left out
  std::optional<FailureKind> kind;  // of a failure that was shrunk
  std::string evidence;             // of `kind`, as sentences
  uint64_t shortest_stall_us = 0;   // the longest of the shortened stalls; 0 if it is unknown
  std::vector<std::string> notes;
  std::string reproducer;   // a path
  std::string repeat_seed;  // commands
  std::string repeat_shrunk;
  std::string pack_command;
  CodeCoverage coverage;
  std::optional<Reproduction> reproduction;  // of --replay
};

// The name in JSON: "pass", "fail".
const char* name_of_exec_outcome(ExitCode outcome);

// Adds a note for each limitation of the supervisor that is among `probes`.
void note_limitations(ExecReport& report, const Scenario& scenario, const Tally& probes);

// With --json, prints one object. Otherwise stdout gets only what the command has printed there.
void print_exec_report(const ExecReport& report, const ExecArguments& arguments);

}  // namespace seedbed
