#include "sim/programs/runner/guarded_runner.h"

#include <utility>

#include "sim/core/check.h"
#include "sim/programs/runner/supervised_runner.h"

namespace seedbed::programs {

GuardedRunner::GuardedRunner(Env& env, const RunnerOptions& options,
                             std::unique_ptr<ProgramRunner> native)
    : env_(env), options_(options), runner_(std::move(native)) {}

std::vector<Output> GuardedRunner::step(const Json& message, NodeId sender) {
  if (runner_->is_under_supervisor()) return runner_->step(message, sender);
  messages_.push_back(message);
  try {
    return runner_->step(message, sender);
  } catch (const ChildChangesFile&) {  // NOLINT(bugprone-empty-catch)
  }
  return repeat_under_supervisor();
}

std::vector<Output> GuardedRunner::repeat_under_supervisor() {
  const std::vector<Json> messages = std::exchange(messages_, {});
  runner_ = std::make_unique<SupervisedRunner>(env_, options_, SupervisedRunner::Stay::kAlways);
  std::optional<std::vector<Output>> outputs = runner_->try_to_greet(messages.front());
  CHECK(outputs.has_value());
  for (size_t i = 1; i < messages.size(); ++i) {
    // The run has had these from the native program.
    runner_->take_stderr();
    runner_->take_records();
    outputs = runner_->step(messages[i], kWorld);
  }
  return *std::move(outputs);
}

}  // namespace seedbed::programs
