#include "sim/programs/node/server_faults.h"

#include <fmt/format.h>
#include <sys/wait.h>

#include <algorithm>
#include <csignal>
#include <functional>
#include <utility>

#include "sim/programs/node/container/health_check.h"
#include "sim/programs/node/node_setup.h"
#include "sim/programs/node/placeholders.h"
#include "sim/programs/records/values.h"
#include "sim/run/gaps/fault_commands.h"
#include "sim/run/plan/phases.h"

namespace seedbed::programs {
namespace {

constexpr Duration kPauseUntilStarted = 10ms;
constexpr Duration kPauseBetweenTests = 500ms;
constexpr Duration kTimeoutOfTest = 5s;
constexpr size_t kMaxNotedBytes = 300;  // of a command, and of its output

// What a fault has begun must be over well before the final turns, and before the run ends.
Duration time_left_for_faults(const Machine& machine) {
  const run::Scenario& data = *machine.setup().scenario;
  Duration after_healing =
      (machine.setup().clients.empty() ? settle_time(data) : progress_bound(data)) / 4;
  if (data.limits().has_early_final_ms())
    after_healing = std::min<Duration>(after_healing, data.limits().early_final_ms() * 1ms);
  return machine.shared().end_of_faults() + after_healing - machine.env().scheduler().now();
}

// Blocks until `is_done`, for up to `timeout`, but only while there is time left for faults.
bool wait_during_faults(Machine& machine, const std::function<bool()>& is_done, Duration timeout) {
  const Scheduler& scheduler = machine.env().scheduler();
  const Time begun = scheduler.now();
  for (;;) {
    const Time end = machine.shared().end_of_faults();
    const Duration left = timeout - (scheduler.now() - begun);
    if (machine.wait_until(is_done, std::min(left, time_left_for_faults(machine)))) return true;
    if (end == machine.shared().end_of_faults() || scheduler.now() - begun >= timeout) return false;
  }
}

// `job` has run `command` since `begun`.
void note_outcome(const Machine& machine, CommandUse use, const std::string& command,
                  const Job& job, Time begun) {
  constexpr int kNotExecutable = 126;  // as a shell reports it
  constexpr int kNotFound = 127;
  std::optional<FaultCommands::Failure> failure;
  if (!job.succeeded()) {
    const int code = job.status && WIFEXITED(*job.status) ? WEXITSTATUS(*job.status) : 0;
    failure = FaultCommands::Failure{
        .end = job.status ? guest::describe_status(*job.status) : "timed out",
        .output = job.last_lines.empty() ? "" : one_line(job.last_lines.back(), kMaxNotedBytes),
        .begun = begun,
        .is_not_runnable = code == kNotExecutable || code == kNotFound};
  }
  machine.setup().views->get<FaultCommands>()->note(use, one_line(command, kMaxNotedBytes),
                                                    std::move(failure));
}

}  // namespace

ServerFaults::ServerFaults(Machine& machine, const std::shared_ptr<Job>& server)
    : machine_(machine),
      server_(server),
      self_(machine.env().self()),
      faults_(machine.setup().views->get<ProgramFaults>()) {
  faults_->servers[self_] = this;
}

ServerFaults::~ServerFaults() {
  faults_->servers.erase(self_);
  std::erase(faults_->leaders, self_);
}

void ServerFaults::start() {
  has_started_ = true;
  if (!machine_.role().leader().empty())
    machine_.env().spawn("leadership", [this] { watch_leadership(); });
}

void ServerFaults::wait_if_stopped() {
  machine_.wait_until([this] { return !was_stopped_; });
}

void ServerFaults::stop() {
  if (std::exchange(was_stopped_, true) || server_ == nullptr || server_->has_ended) return;
  is_stopping_ = true;
  machine_.env().spawn("stop", [this] {
    stop_server();
    is_stopping_ = false;
  });
}

// Blocks.
void ServerFaults::stop_server() {
  using Receivers = guest::Guest::Receivers;
  const RolePlan& service = machine_.plan();
  const container::Image* const image = machine_.image_of_container();
  const int signal = service.stop_signal.value_or(
      stop_signal_named(image == nullptr ? "" : image->stop_signal).value_or(SIGTERM));
  const Duration grace = std::min(service.stop_grace, time_left_for_faults(machine_));
  const char* const reason =
      faults_->cluster == nullptr ? ", because the faults end" : ", unless the faults last longer";
  machine_.log(fmt::format("(the program gets signal {}, and has {} ms to stop{})", signal,
                           grace / 1ms, grace < service.stop_grace ? reason : ""));
  const std::shared_ptr<Job> job = server_;
  machine_.send_signal(*job, signal,
                       service.container ? Receivers::kFirstProcess : Receivers::kAll);
  if (wait_during_faults(
          machine_, [&] { return job->has_ended; }, service.stop_grace)) {
    machine_.log(fmt::format("(the program {})", guest::describe_status(*job->status)));
  } else {
    machine_.log("(the program has not stopped, and is killed)");
  }
}

bool ServerFaults::has_got_ready() {
  if (!has_started_ || std::exchange(tests_readiness_, true)) return is_ready_;
  machine_.env().spawn("readiness after a restart", [this] {
    while (server_ != nullptr && has_health_check(machine_) && !faults_->is_healed &&
           !run_health_check(machine_)->succeeded())
      machine_.env().sleep(kPauseBetweenTests);
    is_ready_ = true;
  });
  return false;
}

void ServerFaults::run_command(const Fault& fault) {
  commands_.insert(fault.id);
  machine_.env().spawn("fault", [this, id = fault.id, command = fault.command] {
    while (!has_started_ && !faults_->is_healed) machine_.env().sleep(kPauseUntilStarted);
    if (has_started_) execute(command);
    commands_.erase(id);
  });
}

// Blocks.
void ServerFaults::execute(const std::string& command) {
  JobOptions options;
  std::string mistake;  // possible in a reproducer that was edited
  try {
    options = job_of_role(machine_, command);
  } catch (const BadPlaceholder& bad) {
    mistake = bad.what();
  }
  if (!mistake.empty()) machine_.break_down(not_tested("cannot run a fault's command: " + mistake));
  const Time begun = machine_.env().scheduler().now();
  const std::shared_ptr<Job> job = machine_.start(options);
  wait_during_faults(
      machine_, [&] { return job->status.has_value(); }, kForever);
  // A command that is still running may be meant to, such as one that holds a lock.
  if (job->status) note_outcome(machine_, CommandUse::kFault, command, *job, begun);
  if (job->succeeded()) return;
  if (!job->status) machine_.send_signal(*job, SIGKILL);
  const std::string what = fmt::format(
      "`{}` {}", options.line, job->status ? guest::describe_status(*job->status) : "did not end");
  machine_.log(fmt::format("({})", what));
  reach_with_detail(machine_.env(), kFailedFaultCommandProbe, what);
}

// Blocks until the faults are over.
void ServerFaults::watch_leadership() {
  const run::Scenario& data = *machine_.setup().scenario;
  if (has_setup_phase(data) && !data.faults().during_setup()) machine_.shared().phase->await_end();
  for (bool led = false; !faults_->is_healed; machine_.env().sleep(pause_between_leader_tests())) {
    const Time begun = machine_.env().scheduler().now();
    const std::shared_ptr<Job> job = run_test(machine_.role().leader());
    note_outcome(machine_, CommandUse::kLeader, machine_.role().leader(), *job, begun);
    const bool leads = job->succeeded();
    if (leads == std::exchange(led, leads)) continue;
    std::erase(faults_->leaders, self_);
    if (leads) faults_->leaders.push_back(self_);
    machine_.log(leads ? "(this node leads)" : "(this node leads no longer)", leads);
  }
}

// A fault may wait for minutes, and each test costs the start of a program.
Duration ServerFaults::pause_between_leader_tests() const {
  constexpr int kShareOfWait = 16;
  if (faults_->prolongation == Duration::zero()) return kPauseBetweenTests;
  const Duration wait = machine_.env().scheduler().now() - faults_->latest_change;
  return std::max(kPauseBetweenTests, wait / kShareOfWait);
}

// Blocks.
std::shared_ptr<Job> ServerFaults::run_test(const std::string& command) {
  JobOptions test = job_of_role(machine_, command);
  test.is_logged = false;
  std::shared_ptr<Job> job = machine_.run(test, kTimeoutOfTest);
  if (!job->status) machine_.send_signal(*job, SIGKILL);
  return job;
}

}  // namespace seedbed::programs
