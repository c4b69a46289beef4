#include "sim/programs/runner/runner.h"

#include <utility>

#include "sim/guest/cache.h"
#include "sim/guest/trace/launch.h"
#include "sim/programs/node/supervision.h"
#include "sim/programs/runner/child_runner.h"
#include "sim/programs/runner/supervised_runner.h"

namespace seedbed::programs {

bool wants_supervisor(const RunnerOptions& options) {
  if (options.real_time || options.run_state == nullptr) return false;
  const Supervision::Level level = options.supervision.level();
  return level == Supervision::SUPERVISED ||
         (level == Supervision::AUTO && (options.is_set_up || !options.may_cooperate ||
                                         !guest::is_known_as_exempt(options.command)));
}

const std::string& obstacle_to_supervisor(const RunnerOptions& options) {
  const std::string& recorded = options.supervision.obstacle();
  return recorded.empty() ? guest::support().obstacle : recorded;
}

std::unique_ptr<ProgramRunner> start_runner(Env& env, const RunnerOptions& options) {
  if (wants_supervisor(options) && obstacle_to_supervisor(options).empty())
    return std::make_unique<SupervisedRunner>(env, options);
  // The supervisor needs more descriptors than most programs do. What else it lacks, they lack too.
  if (const Shortage lacked = guest::shortage_behind_obstacle();
      wants_supervisor(options) && lacked != Shortage::kDescriptors)
    note_shortage(lacked);
  guest::release_supervisor();
  return std::make_unique<ChildRunner>(options.command, options.limits, options.real_time);
}

std::vector<Output> greet(std::unique_ptr<ProgramRunner>& runner, const Json& init,
                          const RunnerOptions& options) {
  for (;;) {
    if (auto outputs = runner->try_to_greet(init)) return *std::move(outputs);
    runner.reset();
    runner = std::make_unique<ChildRunner>(options.command, options.limits, options.real_time);
  }
}

}  // namespace seedbed::programs
