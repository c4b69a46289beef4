// ChildRunner: runs a program as an ordinary process, at the levels cooperative, unmodified and
// real time.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/programs/runner/runner.h"

namespace seedbed::programs {

class ChildRunner final : public ProgramRunner {
 public:
  ChildRunner(const ChildCommand& command, const ChildLimits& limits, bool real_time);
  ~ChildRunner() override;
  ChildRunner(const ChildRunner&) = delete;
  ChildRunner& operator=(const ChildRunner&) = delete;

  // Sends `message` to the program, and returns its output. The first message must be `init`.
  std::vector<Output> step(const Json& message);
  // For Level::kRealTime: waits for `time` of real time, and returns the output of that period.
  std::vector<Output> pass(Duration time);

  std::optional<std::vector<Output>> try_to_greet(const Json& init) override { return step(init); }
  std::vector<Output> step(const Json& message, NodeId /*sender*/) override {
    return step(message);
  }
  std::vector<Output> advance() override { return pass(kRealTimeTick); }
  std::optional<Level> level() const override { return level_; }
  bool is_under_supervisor() const override { return false; }
  bool may_have_timer() const override { return child_->may_have_timer(); }
  std::string take_stderr() override { return child_->take_errors(); }
  std::string take_records() override { return child_->take_records(); }
  void forbid_reuse() override { can_restart_ = false; }
  std::vector<pid_t> freeze() override { return child_->freeze(); }

 private:
  void read_greeting(std::vector<Output>* outputs);
  std::string next_line();
  void read_until_done(std::vector<Output>* outputs);

  std::unique_ptr<Child> child_;
  bool real_time_;
  std::optional<Level> level_;
  bool can_restart_ = false;  // the program can replace itself with a fresh process
  bool in_step_ = false;
  bool echoed_offer_ = false;  // in the first step: the reply to `init` repeats its field `sim`
};

}  // namespace seedbed::programs
