#include "sim/programs/node/service.h"

#include <fmt/format.h>

#include <algorithm>
#include <csignal>

#include "sim/core/strings.h"
#include "sim/fault/program_faults.h"
#include "sim/os/process/runtimes.h"
#include "sim/programs/node/container/health_check.h"
#include "sim/programs/node/member_host.h"
#include "sim/programs/node/node_setup.h"
#include "sim/programs/records/crash_reports.h"
#include "sim/programs/records/values.h"
#include "sim/run/evidence/probe_codec.h"
#include "sim/run/roles/observations.h"
#include "sim/run/roles/program_roles.h"

namespace seedbed::programs {
namespace {

using Condition = RolePlan::Condition;

// The delays are Docker's.
constexpr Duration kFirstRestartDelay = 100ms;
constexpr Duration kMaxRestartDelay = 60s;
constexpr Duration kLifetimeThatResetsDelay = 10s;

// No engine is faster. Without it, a service could overtake the one on which it depends.
constexpr Duration kTimeToStartContainer = 100ms;

constexpr Duration kHealthPause = 1s;

SharedRun::NodeState& state_of(const Machine& machine) {
  return machine.shared().nodes[machine.env().self()];
}

ProgramCounts::Node& counts_of(const Machine& machine) {
  return machine.shared().counts->nodes[machine.env().self()];
}

void count_exit(const Machine& machine, const Job& server) {
  ProgramCounts::Node& counts = counts_of(machine);
  const Time now = machine.env().scheduler().now();
  const Duration life = counts.end_life(now);
  ++counts.exits;
  if (server.succeeded() || state_of(machine).had_disk_error || state_of(machine).disk_is_damaged)
    return;
  counts.failures.push_back(now);
  counts.shortest_failed_life = std::min(counts.shortest_failed_life, life);
  counts.last_failure = "it " + guest::describe_status(*server.status);
  if (!server.last_lines.empty()) counts.last_failure += " after: " + server.last_lines.back();
}

// Crashes are told apart as failures are. One without an exception has only its last line.
void report_hidden_crash(const Machine& machine, const Job& server) {
  constexpr size_t kMaxCauseBytes = 160;
  Diagnosis diagnosis;
  read_crash_report(server.output_tail.last(), diagnosis);
  std::string cause = diagnosis.exception;
  if (!diagnosis.site.empty()) cause += (cause.empty() ? "at " : " at ") + diagnosis.site;
  if (cause.empty() && !server.last_lines.empty())
    cause = without_identifiers(server.last_lines.back());
  std::string identity = fmt::format("{} {}", machine.role().name(),
                                     guest::describe_status(server.status.value_or(0)));
  if (!cause.empty()) identity += fmt::format(" ({})", one_line(cause, kMaxCauseBytes));
  reach_with_detail(
      machine.env(), kHiddenCrashProbe,
      detail_of(HiddenCrash{.identity = identity, .lines = split(server.output_summary(), '\n')}));
}

bool is_met(const Machine& machine, const RolePlan::Dependency& dependency) {
  return std::ranges::all_of(machine.setup().servers, [&](NodeId node) {
    if (role_of(*machine.setup().scenario, node)->name() != dependency.role) return true;
    const SharedRun::NodeState& state = machine.shared().nodes[node];
    if (dependency.condition == Condition::kStarted) return state.has_started;
    return dependency.condition == Condition::kReady ? state.is_ready : state.has_completed;
  });
}

bool is_awaited(const Machine& machine, Condition condition) {
  for (const RolePlan& role : machine.shared().plan.roles) {
    for (const RolePlan::Dependency& one : role.depends_on) {
      if (one.condition == condition && one.role == machine.role().name()) return true;
    }
  }
  return false;
}

// Blocks. Returns what is wrong with `server`, or an empty text.
std::string examine_health(Machine& machine, const Job& server) {
  if (!has_health_check(machine) || state_of(machine).may_be_unhealthy) {
    machine.wait_until([&] { return server.has_ended; }, kHealthPause);
  } else if (const std::shared_ptr<Job> job = run_health_check(machine); !job->succeeded()) {
    return fmt::format("failed its health check: `{}` {}", job->options.line,
                       job->status ? job->describe_end() : "did not end");
  }
  const bool is_meant_to_end =
      server.succeeded() && machine.plan().restart != RolePlan::Restart::kAlways;
  return !server.has_ended || is_meant_to_end ? "" : "was not running: it " + server.describe_end();
}

}  // namespace

void await_dependencies(Machine& machine) {
  for (const RolePlan::Dependency& dependency : machine.plan().depends_on) {
    while (!is_met(machine, dependency)) {
      const Duration left = time_left_for_setup(machine);
      if (left <= Duration::zero())
        fail_as_late(machine, {.what = "was still waiting for the role " + dependency.role});
      machine.shared().node_got_ready.wait_for(left);
    }
  }
  const RolePlan& role = machine.plan();
  const bool follows_start = std::ranges::count(role.depends_on, Condition::kStarted,
                                                &RolePlan::Dependency::condition) > 0;
  if (follows_start && role.container && number(machine.env().incarnation()) == 1)
    machine.env().sleep(kTimeToStartContainer);
}

void announce_start(Machine& machine) {
  if (is_awaited(machine, Condition::kReady) && !has_health_check(machine)) {
    machine.break_down(
        not_tested("has no health check, and neither has its image, but another "
                   "service waits until it is healthy"));
  }
  if (!machine.shared().plan.has_services || state_of(machine).has_started) return;
  state_of(machine).has_started = true;
  machine.shared().node_got_ready.notify_all();
  if (const std::string& image = machine.plan().stands_in_for; !image.empty()) {
    reach_with_detail(machine.env(), kHostProgramProbe,
                      fmt::format("{} for {}", machine.role().name(), image));
  }
  for (const std::string& difference : machine.plan().not_simulated) {
    reach_with_detail(machine.env(), kNotSimulatedProbe,
                      fmt::format("{} for {}", difference, machine.role().name()));
  }
}

bool gives_up_optional_health(const Machine& machine, Duration waited) {
  const std::optional<ContainerPlan>& container = machine.plan().container;
  if (!container || waited < container->time_for_optional_health.value_or(kForever)) return false;
  state_of(machine).may_be_unhealthy = true;
  reach_with_detail(machine.env(), kOptionalHealthProbe, machine.role().name());
  return true;
}

bool has_completed(const Machine& machine) { return state_of(machine).has_completed; }

bool must_not_fail(const Machine& machine) {
  const SharedRun& run = machine.shared();
  const ProgramCounts::Node& counts = counts_of(machine);
  // A worker has no port that would show its readiness. It may exit until its peers accept it.
  const bool awaits_peer =
      !counts.listens && std::ranges::any_of(counts.refused_by, [&](const auto& refusal) {
        return refusal.second >= counts.life_began.value_or(kStart);
      });
  const bool has_served = !is_setting_up(machine) && counts.has_sent_data && !awaits_peer;
  const bool has_fault = run.has_had_fault ||
                         run.after_failure != SharedRun::AfterFailure::kPolicy ||
                         state_of(machine).had_disk_error;
  return has_served && !has_fault && !run.options.restarts_on_exit;
}

Restarts::Restarts(Machine& machine) : machine_(machine) {
  counts_of(machine).life_began = machine.env().scheduler().now();
}

bool Restarts::has_policy() const { return machine_.plan().restart != RolePlan::Restart::kNo; }

bool Restarts::await_restart(const Job& server, Duration lifetime) {
  const bool is_finding = !server.succeeded() && must_not_fail(machine_);
  count_exit(machine_, server);
  if (is_finding && has_policy()) {
    fail_with(machine_, server,
              "a service that keeps running, since no fault has struck. If it exits by design, set "
              "options.restart_on_exit");
  }
  // No restart would install it.
  if (!server.succeeded() && !machine_.plan().image && lacks_module(server.output_summary()))
    return false;
  const RolePlan& service = machine_.plan();
  const bool is_job = service.container && service.restart != RolePlan::Restart::kAlways;
  if (server.succeeded() && (is_job || is_awaited(machine_, Condition::kCompleted))) {
    state_of(machine_).has_completed = true;
    machine_.shared().node_got_ready.notify_all();
    return false;
  }
  if (!has_policy() || (service.max_restarts > 0 && count_ == service.max_restarts)) return false;
  if (server.succeeded() && service.restart != RolePlan::Restart::kAlways) return false;
  if (lifetime >= kLifetimeThatResetsDelay) delay_ = Duration::zero();
  delay_ = std::clamp(2 * delay_, kFirstRestartDelay, kMaxRestartDelay);
  if (delay_ >= time_left_for_setup(machine_)) return false;
  ++count_;
  machine_.send_signal(server, SIGKILL);  // to the processes that it has left behind
  machine_.log(fmt::format("(the program {}, and restarts in {} ms)",
                           guest::describe_status(*server.status), delay_ / 1ms));
  reach(machine_.env(), kRestartProbe);
  if (!server.succeeded()) report_hidden_crash(machine_, server);
  machine_.env().sleep(delay_);
  counts_of(machine_).life_began = machine_.env().scheduler().now();
  return true;
}

void watch_health(Machine& machine, const std::shared_ptr<Job>& server) {
  if (!machine.shared().options.checks_health) return;
  machine.env().spawn("health", [&machine, &server] {
    Env& env = machine.env();
    const Time healing = machine.shared().await_healing();
    if (machine.setup().clients.empty()) reach(env, kOnlyHealthProbe);
    // A process 1 without a handler stays healthy until its grace period is over.
    while (machine.plan().container &&
           !machine.setup().views->get<ProgramFaults>()->restarts.empty())
      env.sleep(kHealthPause);
    if (!await_certain_membership(machine)) return emit_observation(env, kHealthEvent, {});
    for (;;) {
      const std::shared_ptr<Job> job = server;
      const bool has_done_its_work =
          has_completed(machine) &&
          (is_awaited(machine, Condition::kCompleted) || !has_health_check(machine));
      const std::string problem =
          job == nullptr || has_done_its_work ? "" : examine_health(machine, *job);
      emit_observation(env, kHealthEvent, {.bytes = problem});
      if (!problem.empty()) {
        env.sleep(machine.shared().looks->pause_after(healing, kHealthPause));
      } else if (job == nullptr || job->has_ended) {
        return;
      } else {
        machine.wait_until([&] { return job->has_ended; });
      }
    }
  });
}

}  // namespace seedbed::programs
