// Invariants:
// 1. A serial or singleton driver never runs beside another driver.
// 2. Drivers and anytime_ commands start only between the set-up phase and the end of the faults.
// 3. A turn that is left out changes nothing, so a run is the same if its script keeps only the
//    turns that it took.
#include "protocols/servers/composer/composer.h"

#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <utility>
#include <vector>

#include "protocols/servers/composer/composer.pb.h"
#include "protocols/servers/composer/schedule.h"
#include "protocols/servers/composer/template_links.h"
#include "protocols/servers/composer/words.h"
#include "sim/core/join.h"
#include "sim/os/supervisor/trace/tracee.h"
#include "sim/programs/channels/turns.h"
#include "sim/programs/node/machine.h"
#include "sim/programs/node/node_setup.h"
#include "sim/programs/records/json.h"
#include "sim/programs/records/values.h"
#include "sim/run/plan/phases.h"
#include "sim/run/roles/composer_role.h"
#include "sim/run/roles/observations.h"
#include "sim/run/roles/program_roles.h"
#include "sim/workload/client_process.h"
#include "sim/workload/sites.h"

namespace seedbed::servers {
namespace {

using programs::Job;
using programs::Machine;
using programs::SharedRun;
using CommandKind = TestCommand::Kind;

// The last command starts this long after the faults end, so that it never races with the healing.
constexpr Duration kAfterHealing = 1ms;

struct Execution {
  const TestCommand* command = nullptr;
  uint64_t turn = 0;
  std::shared_ptr<Job> job = nullptr;
  bool was_sent_kill = false;
};

wire::CommandEnd end_of(const Execution& execution) {
  const Job& job = *execution.job;
  wire::CommandEnd end;
  end.set_name(programs::clean_name(execution.command->name));
  end.set_turn(execution.turn);
  const int status = job.status.value_or(0);
  // The status of a process that a signal has ended without a core dump is the signal's number.
  if (execution.was_sent_kill && status == SIGKILL) {
    end.set_outcome(wire::CommandEnd::KILLED);
  } else if (status != 0) {
    end.set_outcome(wire::CommandEnd::FAILED);
    end.set_status(guest::describe_status(status));
    end.set_output(job.last_errors.empty()
                       ? job.describe_output()
                       : fmt::format("; its stderr: {}", join_with(job.last_errors, " | ")));
  }
  return end;
}

class Composer final : public Process {
 public:
  Composer(Env& env, const Setup& setup, std::shared_ptr<SharedRun> run,
           std::shared_ptr<ComposerState> state, ClientTask task)
      : env_(env),
        machine_(env, setup, std::move(run)),
        task_(std::move(task)),
        state_(std::move(state)) {}

  void start() override {
    if (task_.progress.done) return;
    machine_.boot();
    schedule_ = load_templates();
    prepare_node(machine_);
    announce_when_ready(machine_, nullptr);
    SharedRun& shared = machine_.shared();
    while (!shared.nodes_are_set_up) shared.node_got_ready.wait();
    start_entrypoint();
    if (shared.phase->is_over() || finish_setup()) {
      take_turns();
      run_last_command();
    }
    task_.progress.done = true;
    mark(programs::kClientDoneEvent, 0);
    task_.finished();
  }

 private:
  std::unique_ptr<Schedule> load_templates() {
    std::string failure;
    try {
      auto schedule = std::make_unique<Schedule>(
          read_test_templates(test_template_folder(*machine_.setup().scenario)),
          env_.scheduler().choices());
      if (machine_.shared().phase->is_over()) return schedule;
      link_templates(schedule->templates(), machine_.files());
      wire::CommandList list;
      for (const TestTemplate& one : schedule->templates()) {
        for (const TestCommand& command : one.commands)
          list.add_name(programs::clean_name(command.name));
      }
      env_.probe(list);
      return schedule;
    } catch (const ConfigError& error) {
      failure = error.what();
    } catch (const guest::CallError&) {
      failure = "/opt/antithesis cannot be made, because the host's /opt is in the way";
    }
    machine_.break_down(programs::not_tested("cannot run its template: " + failure));
  }

  // The role's own command plays the part of a container's entrypoint.
  void start_entrypoint() {
    if (machine_.role().command().empty()) return;
    machine_.intercept_records([this](std::string_view line) {
      setup_is_complete_ =
          setup_is_complete_ || programs::parse_object(line).contains("antithesis_setup");
      return false;
    });
    entrypoint_ = machine_.start(job_of_role(machine_, machine_.role().command()));
    env_.spawn("entrypoint", [this] {
      machine_.wait_until([&] { return entrypoint_->status.has_value(); });
      if (!entrypoint_->succeeded()) fail_with(machine_, *entrypoint_);
    });
  }

  // Awaits setup_complete and runs the first_ command. Returns false if that command fails.
  bool finish_setup() {
    const auto require = [&](const Job& job, std::string_view lack, const auto& condition) {
      if (machine_.wait_until(condition, time_left_for_setup(machine_))) return;
      fail_as_late(
          machine_,
          {.command = job.options.line, .what = std::string(lack), .output = job.output_summary()});
    };
    if (entrypoint_ != nullptr) {
      require(*entrypoint_, "neither recorded setup_complete nor exited",
              [&] { return setup_is_complete_ || entrypoint_->succeeded(); });
    }
    bool succeeded = true;
    if (const TestCommand* first = schedule_->first()) {
      const std::shared_ptr<Job> job = launch({.command = first});
      require(*job, "did not end", [&] { return job->status.has_value(); });
      reap();
      succeeded = job->succeeded();
    }
    machine_.shared().phase->end();
    return succeeded;
  }

  // Turn 1 begins at once. Each later turn has a fixed time, and is left out if that has passed or
  // if its command may not start then. Without gaps, a turn waits until its command may start.
  void take_turns() {
    const ClientPlan& plan = task_.plan;
    const bool has_gaps = plan.think_max > Duration::zero();
    NodeTime due(machine_.shared().phase->origin());
    for (uint64_t turn = 1; turn <= plan.operations; ++turn) {
      if (turn > 1) due += schedule_->gap_before(turn, plan.think_min, plan.think_max);
      const TestCommand* command = schedule_->command_of(turn);
      if (command == nullptr || turn <= task_.progress.last) continue;
      if (turn > 1 && has_gaps && due < env_.now()) continue;
      supervise(std::min(due, end_of_faults()), [] { return false; });
      if (!has_gaps) supervise(end_of_faults(), [&] { return may_take(*command); });
      if (env_.now() >= end_of_faults()) break;
      task_.progress.last = turn;
      if (!may_take(*command) || !begin_turn(turn)) continue;
      if (command->kind == CommandKind::kSerialDriver && running_drivers() > 0) {
        waiting_serial_ = Execution{.command = command, .turn = turn};
      } else {
        launch({.command = command, .turn = turn});
      }
    }
    await_moving_end(
        [this] { return end_of_faults(); },
        [this](NodeTime end) { supervise(end + kAfterHealing, [] { return false; }); });
  }

  // A serial driver waits for the parallel ones that run, and holds back new ones meanwhile.
  bool may_take(const TestCommand& command) const {
    const auto runs = [&](const auto& is_match) {
      return std::any_of(running_.begin(), running_.end(),
                         [&](const Execution& one) { return is_match(*one.command); });
    };
    if (!command.is_driver()) return !runs([&](const auto& other) { return &other == &command; });
    if (waiting_serial_ ||
        runs([](const auto& other) { return other.kind == CommandKind::kSerialDriver; }))
      return false;
    return command.kind != CommandKind::kParallelDriver ||
           running_drivers() < schedule_->max_parallel_drivers();
  }

  void run_last_command() {
    const TestCommand* last = schedule_->last();
    const bool crash_killed_some = state_->unended > running_.size();
    if (last != nullptr && last->kind == CommandKind::kFinally && crash_killed_some)
      last = schedule_->eventually();
    const uint64_t turn = task_.plan.operations + 1;
    if (!state_->has_started_work) last = nullptr;
    if (last != nullptr && last->kind == CommandKind::kEventually) kill_running();
    await_running();
    if (last == nullptr || !begin_turn(turn)) return;
    launch({.command = last, .turn = turn});
    await_running();
  }

  void kill_running() {
    for (Execution& execution : running_) {
      execution.was_sent_kill = true;
      machine_.send_signal(*execution.job, SIGKILL);
    }
  }

  void await_running() {
    while (!running_.empty()) {
      machine_.wait_until([&] { return some_has_ended(); });
      reap();
    }
  }

  // Attends to the commands that end, until `deadline` or until `is_done` holds.
  template <class Condition>
  void supervise(NodeTime deadline, const Condition& is_done) {
    while (env_.now() < deadline && !is_done()) {
      machine_.wait_until([&] { return some_has_ended(); }, deadline - env_.now());
      reap();
      if (waiting_serial_ && running_drivers() == 0 && env_.now() < end_of_faults()) {
        launch(*waiting_serial_);
        waiting_serial_.reset();
      }
    }
  }

  // Returns false if the shrinker has removed the turn.
  bool begin_turn(uint64_t turn) {
    if (!programs::is_kept(task_, turn)) return false;
    mark(sites::kTurnEvent, turn);
    machine_.shared().turns->begin(machine_.env().self(), turn);
    return true;
  }

  std::shared_ptr<Job> launch(Execution execution) {
    const TestCommand& command = *execution.command;
    wire::CommandStart probe;
    probe.set_name(programs::clean_name(command.name));
    probe.set_turn(execution.turn);
    env_.probe(probe);
    machine_.log(fmt::format("({})", in_words(probe)));
    execution.job = machine_.start({.line = command.command.line,
                                    .directory = command.command.directory,
                                    .environment = {"ANTITHESIS_STOP_FAULTS"},
                                    .log_prefix = fmt::format("#{}: ", execution.turn)});
    state_->has_started_work |=
        command.is_driver() || (execution.turn > 0 && !schedule_->command_of(1)->is_driver());
    ++state_->unended;
    return running_.emplace_back(std::move(execution)).job;
  }

  void reap() {
    for (const Execution& execution : running_) {
      if (!execution.job->status) continue;
      const wire::CommandEnd probe = end_of(execution);
      env_.probe(probe);
      machine_.log(fmt::format("({})", in_words(probe)));
    }
    state_->unended -=
        std::erase_if(running_, [](const Execution& one) { return one.job->status.has_value(); });
  }

  bool some_has_ended() const {
    return std::any_of(running_.begin(), running_.end(),
                       [](const Execution& one) { return one.job->status.has_value(); });
  }

  NodeTime end_of_faults() const {
    return task_.plan.end_of_faults(machine_.shared().phase->origin());
  }

  size_t running_drivers() const {
    return std::count_if(running_.begin(), running_.end(),
                         [](const Execution& one) { return one.command->is_driver(); });
  }

  void mark(std::string_view name, uint64_t turn) { emit_observation(env_, name, {.id = turn}); }

  Env& env_;
  Machine machine_;
  ClientTask task_;
  std::shared_ptr<ComposerState> state_;
  std::unique_ptr<Schedule> schedule_;
  std::shared_ptr<Job> entrypoint_;
  bool setup_is_complete_ = false;
  std::vector<Execution> running_;
  std::optional<Execution> waiting_serial_;  // has its turn, and waits for parallel drivers to end
};

}  // namespace

std::unique_ptr<Process> make_composer(Env& env, const Setup& setup, std::shared_ptr<SharedRun> run,
                                       std::shared_ptr<ComposerState> state,
                                       const ClientTask& task) {
  return std::make_unique<Composer>(env, setup, std::move(run), std::move(state), task);
}

std::optional<Objection> objection_to_composer(const run::Scenario& data) {
  if (data.test_template().empty()) return std::nullopt;
  for (int i = 0; i < data.role_size(); ++i) {
    const run::Role& role = data.role(i);
    if (!is_composer(data, role)) continue;
    if (role.client() && count_of(role) == 1) return std::nullopt;
    return Objection{fmt::format("role[{}]", i),
                     "the role composer runs the test template: give it 'client: true', and no "
                     "count"};
  }
  return Objection{"test_template",
                   "test_template needs the role composer: name the template in the scenario's "
                   "file, which then implies that role"};
}

}  // namespace seedbed::servers
