#include "sim/programs/runner/runner.h"

#include <utility>

#include "sim/core/guard.h"
#include "sim/os/process/host/host_view.h"
#include "sim/os/process/inspection.h"
#include "sim/os/process/native/write_guard.h"
#include "sim/os/supervisor/cache.h"
#include "sim/os/supervisor/run_state.h"
#include "sim/os/supervisor/trace/launch.h"
#include "sim/programs/aside/aside.h"
#include "sim/programs/node/supervision.h"
#include "sim/programs/runner/child_runner.h"
#include "sim/programs/runner/guarded_runner.h"
#include "sim/programs/runner/supervised_runner.h"

namespace seedbed::programs {

namespace {

std::unique_ptr<ProgramRunner> start_without_supervisor(const RunnerOptions& options,
                                                        const ChildLimits& limits) {
  ChildCommand command = options.command;
  if (options.run_state != nullptr) guest::add_kept_inputs(command, *options.run_state->log());
  if (const auto closed = closed_environment_of(options.supervision, options.setup)) {
    const ChildDoor door;
    command.closed_environment = closed->variables_for(command);
  }
  return std::make_unique<ChildRunner>(command, limits, options.real_time);
}

std::unique_ptr<ProgramRunner> start_guarded(Env& env, const RunnerOptions& options) {
  guest::release_supervisor();
  ChildLimits limits = options.limits;
  limits.forbids_file_changes = true;
  return std::make_unique<GuardedRunner>(env, options, start_without_supervisor(options, limits));
}

// True if the program is to leave the supervisor, should it cooperate. A node that has private
// files from an earlier incarnation needs them.
bool may_run_guarded(const RunnerOptions& options) {
  const ChildDoor door;
  return options.supervision.level() == Supervision::AUTO && options.may_cooperate &&
         !options.is_set_up && !host_view().needs_supervisor() &&
         !options.run_state->has_files(options.name) && WriteGuard::is_available();
}

}  // namespace

bool wants_supervisor(const RunnerOptions& options) {
  if (options.real_time || options.run_state == nullptr) return false;
  const Supervision::Level level = options.supervision.level();
  return level == Supervision::SUPERVISED || level == Supervision::AUTO;
}

const std::string& obstacle_to_supervisor(const RunnerOptions& options) {
  const std::string& recorded = options.supervision.obstacle();
  return recorded.empty() ? guest::support().obstacle : recorded;
}

std::unique_ptr<ProgramRunner> start_runner(Env& env, const RunnerOptions& options) {
  if (wants_supervisor(options) && obstacle_to_supervisor(options).empty()) {
    using Stay = SupervisedRunner::Stay;
    const bool may_leave = may_run_guarded(options);
    if (may_leave && guest::is_known_as_exempt(options.command)) return start_guarded(env, options);
    return std::make_unique<SupervisedRunner>(
        env, options, may_leave ? Stay::kUnlessItCooperates : Stay::kAlways);
  }
  // The supervisor needs more descriptors than most programs do. What else it lacks, they lack too.
  if (const Shortage lacked = guest::shortage_behind_obstacle();
      wants_supervisor(options) && lacked != Shortage::kDescriptors)
    note_shortage(lacked);
  guest::release_supervisor();
  return start_without_supervisor(options, options.limits);
}

void inspect_node(const RunnerOptions& options, Inspection& inspection) {
  try {
    const Supervision& settings = options.supervision;
    const auto files =
        options.run_state->files_of(options.name, options.command,
                                    {settings.shared_path().begin(), settings.shared_path().end()});
    const AsideResult result =
        run_aside({inspection.line, options.command.directory, options.command.environment},
                  {.limits = options.limits, .name = options.name, .files = files});
    inspection.output = {{1, std::string(result.command->output->unread())},
                         {2, std::string(result.command->errors->unread())}};
    inspection.status = result.command->status;
    if (!inspection.status) inspection.obstacle = result.describe_end();
  } catch (const ChildFailure& failure) {
    inspection.obstacle = failure.what();
  }
}

std::vector<Output> greet(Env& env, std::unique_ptr<ProgramRunner>& runner, const Json& init,
                          const RunnerOptions& options) {
  for (;;) {
    if (auto outputs = runner->try_to_greet(init)) return *std::move(outputs);
    runner.reset();
    runner = start_guarded(env, options);
  }
}

}  // namespace seedbed::programs
