// SupervisedRunner: one incarnation of a node's program under the supervisor (sim/os/supervisor).
//
// A program that does not cooperate runs beside the world: step() only queues its input, and
// advance() runs it whenever it has input or a timer is due. A cooperative program runs in steps
// that take no virtual time, exactly as it does without the supervisor.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/os/supervisor/guest.h"
#include "sim/programs/node/pacer.h"
#include "sim/programs/node/world_port.h"
#include "sim/programs/runner/runner.h"

namespace seedbed::programs {

class SupervisedRunner final : public ProgramRunner {
 public:
  // `options` must outlive this object.
  // Whether the program stays under the supervisor after its first line.
  enum class Stay { kAlways, kUnlessItCooperates };

  SupervisedRunner(Env& env, const RunnerOptions& options, Stay stay);
  ~SupervisedRunner() override;
  SupervisedRunner(const SupervisedRunner&) = delete;
  SupervisedRunner& operator=(const SupervisedRunner&) = delete;

  // Runs the program up to its first line, which determines its level. This leaves no mark on the
  // run.
  std::optional<std::vector<Output>> try_to_greet(const Json& init) override;
  std::vector<Output> step(const Json& message, NodeId sender) override;
  std::vector<Output> advance() override;
  std::optional<Level> level() const override { return level_; }
  bool is_under_supervisor() const override { return true; }
  bool may_have_timer() const override { return false; }
  std::string take_stderr() override { return guest_->take_errors(); }
  std::string take_records() override { return guest_->take_records(); }
  void forbid_reuse() override { can_restart_ = false; }
  std::vector<pid_t> freeze() override { return guest_->freeze(); }

 private:
  void run_to_first_line();
  // Reads the first line. Returns true if the program cooperates.
  bool read_greeting();
  std::vector<Output> run_until_done(guest::Port& port);
  void check_for_missing_newline();
  void offer_for_reuse();

  const RunnerOptions& options_;
  Stay stay_;
  WorldPort port_;
  Pacer pacer_;
  std::unique_ptr<guest::Guest> guest_;
  Level level_ = Level::kSupervised;
  bool can_restart_ = false;  // the program can replace itself with a fresh process
  bool in_step_ = false;
  bool has_run_ahead_ = true;  // the node's clock has yet to catch up with the program's
  std::optional<Duration> unterminated_since_;  // a whole message waits for its newline
};

}  // namespace seedbed::programs
