#include "sim/driver/load/calm_trial.h"

#include "sim/child/forked.h"
#include "sim/explore/reproducer/reproducer.h"
#include "sim/run/run.h"

namespace seedbed {

bool passes_without_faults(const Scenario& scenario) {
  Forked trial([&] {
    Runner runner;
    const Reproducer calm{.scenario = resolve(scenario, 1), .seed = 1};  // its script is empty
    return std::string(to_string(replay(runner, calm).verdict));
  });
  return trial.wait(std::nullopt) == to_string(Verdict::kPass);
}

}  // namespace seedbed
