#include "protocols/servers/exec/host.h"

#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <utility>

#include "protocols/servers/exec/runner_link.h"
#include "protocols/servers/exec/start_pause.h"
#include "protocols/servers/servers.pb.h"
#include "sim/os/process/runtimes.h"
#include "sim/os/supervisor/deadlock.h"
#include "sim/programs/node/machine.h"
#include "sim/programs/node/node_setup.h"
#include "sim/run/roles/exec_names.h"
#include "sim/run/roles/observations.h"
#include "sim/run/roles/program_roles.h"

namespace seedbed::servers {
namespace {

constexpr int kStdout = 1;
constexpr int kStderr = 2;
constexpr Duration kTimeToKill = 1s;
constexpr Duration kDeadlockCheckPeriod = 500ms;
constexpr Duration kTimeToPrintStacks = 2s;

class ExecHost final : public Process {
 public:
  ExecHost(Env& env, const Setup& setup, std::shared_ptr<programs::SharedRun> run,
           std::shared_ptr<CommandStart> start)
      : env_(env),
        options_(setup.options_as<wire::Options>().exec()),
        start_(std::move(start)),
        pause_(start_),
        machine_(env, setup, std::move(run)) {}

  void start() override {
    machine_.boot();
    machine_.guest().watch_for_lock_cycles();
    pause_.prepare(machine_);
    if (!options_.runner().empty()) runner_.emplace(options_, start_);
    start_command();
    await_exit();
    // The stalls of the remaining processes are reported when those end.
    machine_.send_signal(*job_, SIGKILL);
    machine_.wait_until([this] { return job_->has_ended; }, kTimeToKill);
    emit(exec_names::kExit, *job_->status, "");
    if (runner_) runner_->conclude(machine_, job_->succeeded());
    judge_end();
    machine_.end_run();
  }

 private:
  void judge_end() {
    const std::string end = guest::describe_status(*job_->status);
    if (!job_->succeeded() && lacks_module(job_->output_summary()))
      machine_.break_down(programs::not_tested(end + ". It needs a module that is not installed"));
    if (!job_->succeeded())
      machine_.break_down(
          {.cause = Cause::kExit, .what = end, .process_end = guest::process_end_of(job_->status)});
    const programs::SharedRun& run = machine_.shared();
    if (job_->thread_exceptions.has_report() && !run.has_had_fault && !run.options.restarts_on_exit)
      machine_.break_down(programs::ended_thread(job_->thread_exceptions.take_report()));
  }

  void start_command() {
    programs::JobOptions job = job_of_role(machine_, machine_.plan().command.line);
    job.input = options_.input();
    job_ = machine_.start(std::move(job));
    job_->command->output->on_append = [this](auto bytes) { collect(kStdout, bytes); };
    job_->command->errors->on_append = [this](auto bytes) { collect(kStderr, bytes); };
    machine_.after_slice = [this] {
      ++slices_;
      emit_output();
      if (pause_.begins()) env_.spawn("end of the start", [this] { end_start(); });
      if (runner_ && runner_->asks_for_test())
        env_.spawn("choice of the test", [this] { runner_->choose_test(env_); });
    };
  }

  // Blocks.
  void end_start() {
    pause_.sit_out(machine_);
    machine_.close_input(*job_);  // wakes the programs
  }

  // Blocks until the command has a status, or ends the run.
  void await_exit() {
    const auto has_exited = [this] { return job_->status.has_value(); };
    guest::Guest& guest = machine_.guest();
    const NodeTime limit = env_.now() + std::chrono::milliseconds(options_.time_limit_ms());
    while (env_.now() < limit) {
      // Without a slice in a whole period, no wake-up is on its way.
      const bool was_stuck = guest.is_stuck();
      const uint64_t slices = slices_;
      if (machine_.wait_until(has_exited, std::min(kDeadlockCheckPeriod, limit - env_.now())))
        return;
      if (!was_stuck || slices != slices_ || job_->command->status) continue;
      machine_.break_down(programs::breakdown_of(
          guest::Deadlock("no thread can run again", guest.describe_threads())));
    }
    const std::string threads = guest.describe_threads();
    if (guest.ask_runtimes_for_stacks()) {
      machine_.close_input(*job_);  // wakes the programs
      machine_.wait_until(has_exited, kTimeToPrintStacks);
    }
    machine_.break_down(
        {.cause = Cause::kTimeLimit,
         .what = fmt::format("did not end within {:g} s of virtual time (--time-limit)",
                             options_.time_limit_ms() / 1000.0),
         .threads = threads});
  }

  // No event may be emitted while a program runs.
  void collect(int descriptor, std::string_view bytes) {
    if (output_.empty() || output_.back().first != descriptor) output_.emplace_back(descriptor, "");
    output_.back().second += bytes;
    printed_bytes_ += bytes.size();
  }

  void emit_output() {
    for (auto& [descriptor, bytes] : output_) {
      if (runner_) runner_->read_output(descriptor, bytes);
      emit(exec_names::kOutput, descriptor, bytes);
    }
    output_.clear();
    if (printed_bytes_ <= machine_.shared().options.limits.output_bytes) return;
    machine_.break_down({.cause = Cause::kFlood,
                         .what = fmt::format("printed more than {} MiB (--output-limit)",
                                             options_.output_limit_mib())});
  }

  void emit(std::string_view name, int value, std::string_view bytes) {
    emit_observation(env_, name, {.value = static_cast<uint64_t>(value), .bytes = bytes});
  }

  Env& env_;
  const wire::Exec& options_;
  std::vector<std::pair<int, std::string>> output_;  // of this slice, with the descriptors
  uint64_t printed_bytes_ = 0;
  uint64_t slices_ = 0;
  std::shared_ptr<CommandStart> start_;
  StartPause pause_;
  std::optional<RunnerLink> runner_;
  programs::Machine machine_;
  std::shared_ptr<programs::Job> job_;
};

}  // namespace

bool is_exec(const Setup& setup) { return setup.options_as<wire::Options>().has_exec(); }

std::optional<Objection> objection_to_exec(const Setup& setup) {
  if (!is_exec(setup)) return std::nullopt;
  const wire::Exec& exec = setup.options_as<wire::Options>().exec();
  if (setup.servers.size() != 1 || !setup.clients.empty() || has_setup_phase(*setup.scenario))
    return Objection{"options.exec", "options.exec is for a single node without a set-up"};
  if (exec.time_limit_ms() < 1 || exec.output_limit_mib() < 1)
    return Objection{"options.exec", "options.exec needs time_limit_ms and output_limit_mib"};
  const runners::TestRunner* const runner = runners::runner_named(exec.runner());
  if (runner == nullptr && !exec.runner().empty())
    return Objection{"options.exec.runner", "options.exec.runner names no test runner"};
  if (runner != nullptr && runner->has_plugin && exec.seeds_per_start() > 1)
    return Objection{"options.exec.runner", "this options.exec.runner needs seeds_per_start = 1"};
  if (exec.seeds_per_start() < 0)
    return Objection{"options.exec.seeds_per_start", "options.exec.seeds_per_start is negative"};
  return std::nullopt;
}

std::unique_ptr<Process> make_exec_host(Env& env, const Setup& setup,
                                        std::shared_ptr<programs::SharedRun> run,
                                        std::shared_ptr<CommandStart> start) {
  return std::make_unique<ExecHost>(env, setup, std::move(run), std::move(start));
}

}  // namespace seedbed::servers
