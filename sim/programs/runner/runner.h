// ProgramRunner: one incarnation of a program that speaks JSON over stdin and stdout. In each step
// the program gets one message, and its output is collected. Its level says when a step ends:
//
//   cooperative   its first message has a field `sim`, and it ends each step with `done`
//   supervised    at once: the program runs beside the world, in virtual time
//   unmodified    all its threads sleep (sim/os/process/threads.h)
//   real time     at once: virtual time keeps pace with real time
//
//   std::unique_ptr<ProgramRunner> runner = start_runner(env, options);
//   std::vector<Output> outputs = greet(env, runner, init, options);
//   outputs = runner->step(message, sender);
//
// All functions that run the program throw ChildFailure and BadOutput.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/core/ids.h"
#include "sim/os/process/child.h"
#include "sim/programs/channels/messages.h"
#include "sim/programs/supervision.pb.h"

namespace seedbed {
class Env;
namespace guest {
class RunState;
}
}  // namespace seedbed

namespace seedbed {
struct Inspection;
struct Setup;
}  // namespace seedbed

namespace seedbed::programs {

enum class Level { kCooperative, kUnmodified, kRealTime, kSupervised };

// At Level::kRealTime, advance() takes this much real time, and its caller as much virtual time.
inline constexpr Duration kRealTimeTick = std::chrono::milliseconds(1);

struct RunnerOptions {
  std::string name;               // of the node
  const char* probe_prefix = "";  // the name of the protocol
  ChildCommand command;
  ChildLimits limits;
  bool real_time = false;
  bool may_cooperate = true;  // false: `init` has no offer to cooperate
  bool is_set_up = false;     // the node has private files that the program needs
  maelstrom::wire::Supervision supervision;
  // Shared by the nodes of one run. Without it, no program is supervised.
  std::shared_ptr<guest::RunState> run_state;
  const Setup* setup = nullptr;  // without it, no thread stalls
};

class ProgramRunner {
 public:
  virtual ~ProgramRunner() = default;

  // The first step. Returns nothing if the program is to be started again without the supervisor.
  virtual std::optional<std::vector<Output>> try_to_greet(const Json& init) = 0;
  // Sends a later message, and returns the output of the step.
  virtual std::vector<Output> step(const Json& message, NodeId sender) = 0;
  // Only at the levels supervised and real time: returns what the program prints next. Blocks at
  // the former.
  virtual std::vector<Output> advance() = 0;

  // Known after the first step.
  virtual std::optional<Level> level() const = 0;
  virtual bool is_under_supervisor() const = 0;
  // Between steps: false if no timer can be pending that virtual time does not fire.
  virtual bool may_have_timer() const = 0;
  virtual std::string take_stderr() = 0;
  virtual std::string take_records() = 0;
  // The process will not be reused for another incarnation.
  virtual void forbid_reuse() = 0;
  // Stops the program for a debugger (sim/os/process/node_programs.h).
  virtual std::vector<pid_t> freeze() = 0;
};

// True if the options ask for the supervisor, at least for a program that does not cooperate.
bool wants_supervisor(const RunnerOptions& options);
// What keeps the supervisor from running, here or where the run was recorded; empty if nothing.
const std::string& obstacle_to_supervisor(const RunnerOptions& options);

// Starts the program. `options` must outlive the runner.
std::unique_ptr<ProgramRunner> start_runner(Env& env, const RunnerOptions& options);
// Runs the command of `inspection` at once, with the node's files. Needs `options.run_state`.
void inspect_node(const RunnerOptions& options, Inspection& inspection);

// Takes the first step. It replaces `runner` if the program needs no supervisor.
std::vector<Output> greet(Env& env, std::unique_ptr<ProgramRunner>& runner, const Json& init,
                          const RunnerOptions& options);

}  // namespace seedbed::programs
