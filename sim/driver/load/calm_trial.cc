#include "sim/driver/load/calm_trial.h"

#include <fmt/format.h>

#include "sim/explore/reproducer/reproducer.h"
#include "sim/os/process/forked.h"
#include "sim/run/run.h"

namespace seedbed {

std::string failure_without_faults(const Scenario& scenario) {
  const auto trial = [&] {
    Runner runner;
    const Reproducer calm{.scenario = resolve(scenario, 1), .seed = 1};  // its script is empty
    const RunResult result = replay(runner, calm);
    if (result.verdict == Verdict::kPass) return std::string();
    const Diagnosis& why = result.diagnosis;
    return fmt::format("{} {} {} {} {} {}", to_string(result.verdict), result.reason_check,
                       why.role, why.process_end, why.exception, why.site);
  };
  return result_in_fork(trial).value_or("");
}

}  // namespace seedbed
