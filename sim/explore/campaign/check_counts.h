// CheckCounts: how each check ended in the runs of one scenario.
//
//   CheckCounts counts;
//   counts.add(summarise_checks(result, /*run_twice=*/false), 1);
//   counts.of("Linearizable", CheckStatus::kViolation)      // 1
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "sim/run/verdict.h"

namespace seedbed {

// The verdict of a run, whether it was run twice, and the status of each check, as a short text.
// Most runs of a scenario have the same summary, so a store keeps ranges of seeds for each one.
std::string summarise_checks(const RunResult& result, bool run_twice);

class CheckCounts {
 public:
  // Counts `runs` runs with that summary. An empty summary stands for a run without a verdict.
  void add(const std::string& summary, uint64_t runs);

  // The checks that at least one run had, sorted by name.
  std::vector<std::string> checks() const;
  // The number of runs in which the check ended with that status.
  uint64_t of(std::string_view check, CheckStatus status) const;
  // The number of runs with that verdict.
  uint64_t of(Verdict verdict) const;
  uint64_t run_twice() const;
  uint64_t runs() const;

 private:
  uint64_t runs_with_line(std::string_view line) const;

  std::map<std::string, uint64_t> runs_by_summary_;
};

}  // namespace seedbed
