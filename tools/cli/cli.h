// The command line, as a function: with it a program that knows its own protocols has every verb
// (run, hunt, replay, check, diff, list), every option and every exit code of `seedbed`.
//
//   int main(int argc, char** argv) {
//     const std::vector<seedbed::ProtocolSpec> protocols{lease::spec()};
//     return seedbed::run_command_line(argc, argv, protocols, {.name = "lease"});
//   }
//
// Results go to stdout, progress and errors to stderr; an error is one line. `--json` is there
// wherever a program may read the answer.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "sim/run/protocol.h"

namespace seedbed {

// A protocol that is known by name, without its code.
struct ProtocolSummary {
  std::string name;
  std::string summary;
};

// What differs between the programs that have this command line.
struct Program {
  std::string name = "seedbed";
  // How lines that reproduce a run call it, as a path that works from everywhere; empty: the path
  // of this executable.
  std::string command;
  // How the user called it, for lines that suggest what to type next. Empty: as argv[0] says.
  std::string called;
  // Where scenarios are looked up by name, after ./scenarios. Those that do not exist are skipped.
  std::vector<std::string> scenario_directories;
  // Where hunts keep their results if --store does not say. Empty: they do not.
  std::string store;
  // Which source it was built from, the protocols' own included: a store of hunts does not run
  // again what the same revision has run. Empty: unknown; then traces of two builds are taken for
  // traces of two programs.
  std::string revision;
  // Reproducers that came with it: `regress` replays them where the user keeps none. Empty: none.
  std::string reproducers;
  // Protocols that are not linked into this executable, and that `command` builds when they are
  // used. `list` shows them and their scenarios.
  std::vector<ProtocolSummary> other_protocols;
};

// Parses, executes and prints; returns the exit code (tools/cli/common/exit_code.h). `protocols`
// must outlive the call. Never throws.
int run_command_line(int argc, char** argv, std::span<const ProtocolSpec> protocols,
                     const Program& program = {});

// Runs one command in a child process, as a test would: `run_command({"hunt", "lease.textproto"},
// protocols)`. Blocks, and returns its exit code. The report goes to stdout.
int run_command(const std::vector<std::string>& arguments, std::span<const ProtocolSpec> protocols,
                const Program& program = {});

// The revision of Seedbed itself: "3f9c2a71b0de", "3f9c2a71b0de-dirty" or "unknown".
std::string library_revision();
// The version of Seedbed itself: "0.1.0".
std::string library_version();

}  // namespace seedbed
