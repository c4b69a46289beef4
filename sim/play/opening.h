// Opening: the run with which a session begins.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/explore/reproducer/reproducer.h"
#include "sim/play/puzzle.pb.h"

namespace seedbed::play {

struct Opening {
  Reproducer reproducer;  // its scenario allows every action, and shows the servers' state
  std::optional<Puzzle> puzzle = {};
  std::vector<std::string> left_out = {};  // the lines of a reproducer that do not fire
};

struct OpeningOptions {
  bool quiet_start = false;        // the clients wait for the user's requests
  int64_t max_events = 2'000'000;  // the session and the page both keep every event
};

// All three block, and throw ConfigError if the run cannot be played.
Opening open_scenario(Runner& runner, const Scenario& scenario, uint64_t seed,
                      const OpeningOptions& options);
Opening open_reproducer(Runner& runner, const Reproducer& stored, const OpeningOptions& options);
// `scenario` is the one that the puzzle names, without the puzzle's changes.
Opening open_puzzle(Runner& runner, const Puzzle& puzzle, Scenario scenario,
                    OpeningOptions options);

}  // namespace seedbed::play
