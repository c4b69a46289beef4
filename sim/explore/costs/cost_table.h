// The costs of a scenario over several seeds, and the comparison of two such tables.
//
//   ScenarioCosts now = tabulate(runs);
//   for (const CostChange& change : changes_between(stored, now, 0.1)) report(change);
//
// A change of the code may reorder a run's choices, which moves its costs as another seed would. So
// the comparison pairs the runs in their order, and takes the logarithm of the ratio in each pair.
// A cost has risen if the mean of those, less four standard errors, is above the tolerance. A
// change that leaves the choices alone moves all pairs alike, and so has almost no standard error.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/explore/costs/run_costs.h"

namespace seedbed {

struct CostRow {
  double mean = 0;
  // For each run, if the row is judged. A row that only explains its whole has none.
  std::vector<std::optional<double>> by_run;
};

using ScenarioCosts = std::map<CostName, CostRow>;

// Each element has RunCosts::values. The table keeps three significant digits.
ScenarioCosts tabulate(const std::vector<std::map<CostName, double>>& runs);

struct CostChange {
  CostName name;
  double before = 0;  // the means
  double after = 0;
  bool has_risen = false;
  // Of a whole that has risen: the parts that added most to it.
  std::vector<CostChange> causes = {};
};

// The costs that have risen or fallen by more than `tolerance`, which is 0.1 for 10 %.
std::vector<CostChange> changes_between(const ScenarioCosts& before, const ScenarioCosts& after,
                                        double tolerance);

}  // namespace seedbed
