// The result of a checker for a workload that has rules of its own instead of a model.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/check/checker.h"
#include "sim/history/history.h"

namespace seedbed {

// The first case of a broken rule.
struct WorkloadAnomaly {
  std::string_view name;              // "lost-write"
  std::string message;                // one sentence
  std::vector<const Entry*> entries;  // the operations that show it; owned by the history
  uint64_t count = 1;                 // of all cases with this name
};

struct WorkloadOutcome {
  // Records a case. `describe` returns its message, and is called for the first of its name only.
  template <class Describe>
  void add(std::string_view name, std::vector<const Entry*> entries, Describe describe) {
    const auto same = std::find_if(anomalies.begin(), anomalies.end(),
                                   [&](const WorkloadAnomaly& one) { return one.name == name; });
    if (same != anomalies.end()) {
      ++same->count;
      return;
    }
    std::erase(entries, nullptr);
    anomalies.push_back({.name = name, .message = describe(), .entries = std::move(entries)});
  }

  // Pass, violation or inconclusive.
  CheckStatus status() const {
    if (!anomalies.empty()) return CheckStatus::kViolation;
    return undecided.empty() ? CheckStatus::kPass : CheckStatus::kInconclusive;
  }

  uint64_t evaluated = 0;  // ok operations
  uint64_t keys = 0;
  std::vector<WorkloadAnomaly> anomalies;
  std::string undecided;           // why a history without anomalies is no pass; empty: it is one
  bool out_of_steps = false;       // a search with more steps might decide it
  std::vector<std::string> notes;  // what was not judged, or was allowed
};

}  // namespace seedbed
