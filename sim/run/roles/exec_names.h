// The names by which `seedbed exec` reads a run. The command line links no protocol, so it cannot
// read the probes of the protocol `servers`.
#pragma once

#include <string_view>

namespace seedbed::exec_names {

// Events of the kind `choice`:
inline constexpr std::string_view kOutput = "program.output";    // `bytes`, to descriptor `value`
inline constexpr std::string_view kExit = "program.exit";        // `value` is as from wait(2)
inline constexpr std::string_view kThreads = "program.threads";  // `bytes` has waits and stacks
inline constexpr std::string_view kTestReport =
    "program.test_report";  // `bytes` is the runner's JSON, or a line for each of several tests

// Probes of a suite's test:
inline constexpr std::string_view kSkippedProbe = "servers.skipped_test";
// It has used neither threads nor timers nor sockets.
inline constexpr std::string_view kSequentialProbe = "servers.sequential_test";

// Each fact of a failed check is a refused system call that may explain the failure.
inline constexpr std::string_view kSucceeds = "Succeeds";
inline constexpr std::string_view kNoDeadlock = "NoDeadlock";
inline constexpr std::string_view kWithinLimits = "WithinLimits";

}  // namespace seedbed::exec_names
