// The runs that decide one part of an exercise. `seedbed learn` and the browser both grade here.
//
//   Scenario scenario = scenario_of_part(exercise, text, "echo/lossy", path, protocols);
//   run_learners_program(scenario, language, folder);
//   const Mark mark = mark_runs(scenario, part, {}, {.revision = revision});
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <string_view>

#include "sim/learn/marks.h"
#include "sim/report/shown_run.h"

namespace seedbed::learn {

// `text` is that of the file at `path`. Throws ConfigError.
Scenario scenario_of_part(const Exercise& exercise, std::string_view text, const std::string& name,
                          const std::string& path, std::span<const ProtocolSpec> protocols);
// Lets the scenario's nodes run the program in `folder`, each with private files until it crashes.
void run_learners_program(Scenario& scenario, const Language& language, const std::string& folder);

// What differs between a terminal and a browser. Each function may be null.
struct Grader {
  std::string revision;
  ReportStyle style = {};
  // Makes the paths of a scenario fit the learner's own folder, before its reproducer is written.
  std::function<void(run::Scenario& data)> relocate = nullptr;
  std::function<void(uint64_t passed_seeds)> on_progress = nullptr;
  // Gets the run that a mark's explanation shows.
  std::function<void(const ShownRun& run)> on_explained = nullptr;
};

// Blocks. Runs the seeds of `part` up to the first that fails.
Mark mark_runs(const Scenario& scenario, const Part& part, const MarkingOptions& options,
               const Grader& grader);

}  // namespace seedbed::learn
