// The obstacles that keep the faults of one configuration from firing, or from having an effect.
// futile_faults.h makes gaps of them.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/fault/catalogue.h"
#include "sim/fault/nemesis.h"
#include "sim/fault/tolerance.h"
#include "sim/run/scenario.h"

namespace seedbed {

struct FaultObstacle {
  std::string cause;   // continues "crash cannot strike: "
  std::string remedy;  // a sentence without its full stop
};

class FaultObstacles {
 public:
  // `scenario` is resolved, has programs, and outlives this.
  explicit FaultObstacles(const Scenario& scenario);

  // Nothing if a fault of `dose` can begin and change something while no other is in effect.
  std::optional<FaultObstacle> of_dose(const run::Dose& dose) const;
  std::optional<FaultObstacle> of_rate(const FaultInfo& fault) const;

 private:
  std::optional<FaultObstacle> in_schedule(const FaultDose& dose) const;
  std::optional<FaultObstacle> in_programs(const FaultDose& dose) const;
  std::optional<FaultObstacle> in_versions(const FaultDose& dose) const;
  std::optional<FaultObstacle> in_targets(const FaultDose& dose) const;
  std::optional<FaultObstacle> in_bounds(const Fault& fault) const;
  std::vector<NodeId> possible_leaders() const;

  const Scenario& scenario_;
  Topology topology_;
  Tolerance allowed_;
};

}  // namespace seedbed
