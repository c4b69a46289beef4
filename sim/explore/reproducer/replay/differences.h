// Why a run differs from a recorded one: what their manifests say.
#pragma once

#include <string>
#include <vector>

#include "sim/run/scenario.h"
#include "sim/run/verdict.h"
#include "sim/trace/trace.pb.h"

namespace seedbed {

struct Differences {
  static constexpr size_t kMaxLines = 5;

  // The lines for a report: each likely cause, and then the others in one. Without a likely cause,
  // the others get a line each.
  std::vector<std::string> lines() const;
  bool is_empty() const { return likely.empty() && possible.empty(); }

  std::vector<std::string> likely;    // sentences
  std::vector<std::string> possible;  // these differ between most machines, and seldom matter
  bool programs_changed = false;
};

// `run` is one of `scenario`. Reads files.
Differences differences_from(const trace::Manifest& recorded, const Scenario& scenario,
                             const RunResult& run);

// A sentence if that run may have got random numbers from the processor; otherwise empty.
std::string doubt_about_rdrand(const Scenario& scenario, const RunResult& run);

}  // namespace seedbed
