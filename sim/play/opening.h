// Opening: the run with which a session begins.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/explore/reproducer/reproducer.h"
#include "sim/play/puzzle.pb.h"

namespace seedbed::play {

// A step of a tour, with the run and the moment that the page shows for it.
// tour.proto describes the texts.
struct RehearsedStep {
  std::string say;
  std::string press;
  std::string node;
  std::string request = {};  // the whole operation, as in "transfer(a1,a2,8)"
  Reproducer reproducer;
  Time time{};
};

struct RehearsedTour {
  std::string title;
  std::vector<RehearsedStep> steps = {};
};

struct Opening {
  Reproducer reproducer;  // its scenario allows every action, and shows the servers' state
  std::optional<Puzzle> puzzle = {};
  std::vector<std::string> left_out = {};  // the lines of a reproducer that do not fire
  std::optional<RehearsedTour> tour = {};
  std::vector<Puzzle> next_puzzles = {};  // the page offers them after the tour or the puzzle
};

struct OpeningOptions {
  bool quiet_start = false;        // the clients wait for the user's requests
  int64_t max_events = 2'000'000;  // the session and the page both keep every event
};

// All three block, and throw ConfigError if the run cannot be played.
Opening open_scenario(Runner& runner, const Scenario& scenario, uint64_t seed,
                      const OpeningOptions& options);
Opening open_reproducer(Runner& runner, const Reproducer& stored, const OpeningOptions& options);
// `puzzle` is one of `all`. `scenario` is the one that it names, without the puzzle's changes.
Opening open_puzzle(Runner& runner, const Puzzle& puzzle, const Puzzles& all, Scenario scenario,
                    OpeningOptions options);

}  // namespace seedbed::play
