// ObservedRun: one run of `seedbed exec`, with what the command printed and where it stalled.
#pragma once

#include <filesystem>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/run/run.h"

namespace seedbed {

struct ObservedRun {
  // The refused system calls that may explain a failure, the latest first.
  std::vector<std::string> refused_calls() const;
  // What the command has printed to that descriptor, or to both if it is 0.
  std::string printed(int descriptor = 0) const;
  // Up to `count` of the stalls, in their order, for a report that has no room for all. It prefers
  // those that name a line of the user's own code, and then the latest.
  std::vector<std::string> foremost_stalls(size_t count) const;

  RunResult result;
  std::optional<int> exit_code;  // 128 + the signal that killed the command; nothing: no exit
  std::vector<std::pair<int, std::string>> output;  // in order, with the descriptors
  std::vector<std::string> stalls;                  // a sentence each
  std::set<size_t> users_stalls;  // the positions of those that name a line of the user's
  std::string threads;            // at a deadlock or the time limit
  std::string test_report;        // of a suite's runner
};

// What the user wants of the one run that is shown.
struct RunDisplay {
  bool has_strace = false;
  std::vector<std::filesystem::path> write_back = {};  // see write_back.h
  // If it is set, it gets the output at once, and the run keeps none. It returns false on an error.
  std::function<bool(int descriptor, std::string_view bytes)> pass_output_on = {};
};

// Blocks. `script` may be null. Throws OutputError.
ObservedRun observe_run(Scenario scenario, uint64_t seed, const run::Script* script,
                        const RunDisplay& display = {});

}  // namespace seedbed
