// What the commands do with example requests (sim/programs/requests). The declarations need no
// schema of programs, so a lean program can have stand-ins for them (tools/cli/lean).
//
//   if (has_examples(scenario)) search = search_examples(scenario, {.seed = 1}, context);
//   if (has_trial(reproducer.scenario)) shrunk = shrink_requests(reproducer, options, context);
//
// The functions that take a context block and fork. Their workers need the fixed address of a
// Runner's stacks, so the caller must have no Runner.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/driver/driver_context.h"
#include "sim/explore/controls.pb.h"
#include "sim/explore/reproducer/regress.h"
#include "sim/explore/reproducer/shrink.h"

namespace seedbed {

bool has_examples(const Scenario& scenario);
// True if its runs send the example requests, because it has no other clients and no faults.
bool has_only_examples(const Scenario& scenario);
// True for the scenario of a search's finding, which overlaps requests or cuts one short.
bool has_trial(const Scenario& scenario);
// The number of requests that a run of the trial sends; 0 without a trial.
size_t requests_in_trial(const Scenario& scenario);

struct ExampleSearchOptions {
  uint64_t seed = 1;
  std::optional<std::chrono::milliseconds> time = {};                // no trial begins later
  std::chrono::milliseconds run_timeout = std::chrono::minutes(10);  // of one trial
  bool fail_fast = false;
  // Told several times a second what is being tried.
  std::function<void(std::string_view work)> show = [](std::string_view) {};
  // Told of each finding as soon as a run from the start has confirmed it.
  std::function<void(explore::ExampleFinding& finding)> on_finding = [](auto&) {};
  // Gets the search so far just before that, and again just after it.
  std::function<void(const explore::ExampleSearch& so_far)> store = [](const auto&) {};
};

// `scenario` has examples, and need not be resolved. Throws ConfigError.
explore::ExampleSearch search_examples(const Scenario& scenario,
                                       const ExampleSearchOptions& options,
                                       const DriverContext& context);

// Leaves out the requests that the failure of a trial does not need. Of `options`, it uses the
// budget and the functions `progress` and `better`.
Shrunk shrink_requests(const Reproducer& whole, const ShrinkOptions& options,
                       const DriverContext& context);

// Tries the requests of a kept trial with the programs of `present`, which is loaded and not
// resolved. Throws ConfigError.
RegressionResult check_trial_regression(const Reproducer& kept, const Scenario& present,
                                        const DriverContext& context);

// Makes `recorded`, which has a trial, the scenario `present` with that trial, whose requests take
// their present form. `present` is resolved. Returns a sentence for each change of a request.
// Throws ConfigError.
std::vector<std::string> renew_trial(Scenario& recorded, const Scenario& present);

// `present` as a search would run it, with the requests or the trial of `recorded`, which has only
// examples. Throws ConfigError.
Scenario with_recorded_examples(const Scenario& present, const Scenario& recorded);

}  // namespace seedbed
