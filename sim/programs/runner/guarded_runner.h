// GuardedRunner: runs a cooperative program natively, which is faster, for as long as it changes no
// file. At its first attempt, the program starts again under the supervisor, whose files are
// private. It gets the messages of its incarnation once more, and so returns to the same state.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/programs/runner/runner.h"

namespace seedbed::programs {

class GuardedRunner final : public ProgramRunner {
 public:
  // `native` has a WriteGuard. `options` must outlive the runner.
  GuardedRunner(Env& env, const RunnerOptions& options, std::unique_ptr<ProgramRunner> native);

  std::optional<std::vector<Output>> try_to_greet(const Json& init) override {
    return step(init, kWorld);
  }
  std::vector<Output> step(const Json& message, NodeId sender) override;
  std::vector<Output> advance() override { return runner_->advance(); }
  std::optional<Level> level() const override { return runner_->level(); }
  bool is_under_supervisor() const override { return runner_->is_under_supervisor(); }
  bool may_have_timer() const override { return runner_->may_have_timer(); }
  std::string take_stderr() override { return runner_->take_stderr(); }
  std::string take_records() override { return runner_->take_records(); }
  void forbid_reuse() override { runner_->forbid_reuse(); }
  std::vector<pid_t> freeze() override { return runner_->freeze(); }

 private:
  // Returns the output for the last message.
  std::vector<Output> repeat_under_supervisor();

  Env& env_;
  const RunnerOptions& options_;
  std::unique_ptr<ProgramRunner> runner_;  // never null
  std::vector<Json> messages_;             // that the native program has got
};

}  // namespace seedbed::programs
