// Runs a function of sim/programs/requests/search/search.h in a worker process, which this process
// can end in the middle of a trial. The worker waits for permission before each trial.
//
//   const SearchJob job{.scenario = reduced, .search = examples::search, .on_finding = keep};
//   if (!watch_search(job, context).failure.empty()) ...
//
// Both functions block and fork, and end at once at an interrupt.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "sim/driver/driver_context.h"
#include "sim/explore/reproducer/reproducer.h"
#include "sim/programs/requests/search/search.h"

namespace seedbed {

// How far a search has come.
struct WatchedSearch {
  examples::Summary summary = {};
  std::string work = {};                   // the trial that was to be made last
  std::vector<std::string> left_out = {};  // Examples::left_out of the searched scenario
  std::chrono::nanoseconds used{};         // processor time of the worker and its programs
  bool was_stopped = false;                // by SearchJob::goes_on
  std::string failure = {};                // how the worker was lost; as a rule empty
};

struct SearchJob {
  Scenario scenario;  // resolved
  uint64_t seed = 1;
  std::chrono::milliseconds run_timeout = std::chrono::minutes(10);  // of one trial
  // These two run in the worker. `search` gets the result of `prepare`.
  std::function<Scenario(const Scenario&)> prepare = [](const Scenario& given) { return given; };
  std::function<examples::Summary(const Scenario&, const examples::SearchOptions&)> search;
  // The others run in this process. `goes_on` is asked before each trial.
  std::function<bool(const WatchedSearch&)> goes_on = [](const WatchedSearch&) { return true; };
  std::function<void(const WatchedSearch&)> show = [](const WatchedSearch&) {};
  std::function<void(const Scenario& found, const WatchedSearch&)> on_finding;
};

// Throws the ConfigError that the worker has thrown.
WatchedSearch watch_search(const SearchJob& job, const DriverContext& context);

struct RecordedTrial {
  std::optional<Reproducer> reproducer = {};  // whatever its verdict; none if `failure` is set
  std::string failure = {};
};

// Runs `found` from the start, with the seed and the time limit of `job`.
RecordedTrial record_from_start(const Scenario& found, const SearchJob& job,
                                const DriverContext& context);

}  // namespace seedbed
