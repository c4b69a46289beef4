// The search among example requests. It overlaps them and cuts them short, and compares each
// outcome with those of whole requests in some order. See docs/decisions/0038-example-requests.md.
//
//   const Summary summary = search(scenario, {.on_finding = [&](const Scenario& found) {
//     keep(record(runner, found, 1, revision));
//   }});
//
// All functions block and fork. Call them outside of any run. Their results depend only on the
// scenario and the seed.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "sim/programs/plan/examples.pb.h"
#include "sim/run/scenario.h"
#include "sim/run/verdict.h"

namespace seedbed::examples {

struct SearchOptions {
  uint64_t seed = 1;
  // Called before each trial, with words such as "pair 3 of 20: POST /orders twice". If it returns
  // false, the search ends, and its summary is not complete.
  std::function<bool(const Summary& so_far, const std::string& work)> goes_on =
      [](const Summary&, const std::string&) { return true; };
  // A run of `found` with the seed does not pass. Each finding has another cause. If `found` has no
  // Examples::trial, the requests fail even when each is sent once, and the search ends.
  std::function<void(const Scenario& found)> on_finding = [](const Scenario&) {};
  // Gets the probes of the trials, each with its highest count. Returns notes for the summary.
  std::function<std::vector<std::string>(const Tally&)> describe_probes = [](const Tally&) {
    return std::vector<std::string>();
  };
};

// `scenario` is resolved, and sends_examples() holds of it.
Summary search(const Scenario& scenario, const SearchOptions& options);

// `scenario` has a trial, and may have other programs than when that was found. Makes the trial's
// serial runs anew, and tries its requests at all points. `never_succeeded` has those of them that
// no longer work, so that the absence of a finding shows nothing.
Summary search_again(const Scenario& scenario, const SearchOptions& options);

// `scenario` has a trial that fails. Leaves out the requests that the failure does not need, and
// gives each smaller scenario to `on_finding`.
Summary shrink_trial(const Scenario& scenario, const SearchOptions& options);

}  // namespace seedbed::examples
