#include "sim/programs/node/node_setup.h"

#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <utility>

#include "sim/core/join.h"
#include "sim/os/process/runtimes.h"
#include "sim/os/supervisor/file_tree.h"
#include "sim/programs/network/addresses.h"
#include "sim/programs/node/container/health_check.h"
#include "sim/programs/node/container/stand_in.h"
#include "sim/programs/node/first_start.h"
#include "sim/programs/node/service.h"
#include "sim/programs/records/values.h"
#include "sim/run/plan/phases.h"
#include "sim/run/roles/composer_role.h"
#include "sim/run/roles/program_roles.h"
#include "sim/run/roles/role_files.h"

namespace seedbed::programs {
namespace {

constexpr Duration kFirstReadinessPause = 100ms;
constexpr Duration kMaxReadinessPause = 1s;
constexpr size_t kShownCommandBytes = 60;

// What is to be said of a job that has failed, or has not ended.
Breakdown breakdown_of(const Job& job) {
  return {.cause = Cause::kExit,
          .command = one_line(job.options.line, kShownCommandBytes),
          .what = job.status ? guest::describe_status(*job.status) : "did not end",
          .output = job.output_summary(),
          .process_end = guest::process_end_of(job.status)};
}

void run_setup_command(Machine& machine, JobOptions options) {
  const std::shared_ptr<Job> job = machine.run(std::move(options), time_left_for_setup(machine));
  if (!job->status) fail_as_late(machine, breakdown_of(*job));
  if (!job->succeeded()) fail_with(machine, *job);
}

// A program writes the file, so that it reaches the disk like any other.
void write_role_file(Machine& machine, const run::RoleFile& file) {
  std::string text;
  std::string failure;
  try {
    text = machine.filled(text_of_file(*machine.setup().scenario, machine.role(), file));
  } catch (const std::runtime_error& error) {
    failure = error.what();
  }
  if (!failure.empty())
    machine.break_down({.what = fmt::format("lacks {}: {}", file.path(), failure)});
  const std::string path = fmt::format("{}/{}", kDataDirectory, file.path());
  const bool has_folder = file.path().find('/') != std::string::npos;
  run_setup_command(machine, {.line = fmt::format(R"(sh -c '{}exec cat > "$FILE"')",
                                                  has_folder ? R"(mkdir -p "${FILE%/*}" && )" : ""),
                              .directory = "/",
                              .environment = {"FILE=" + path},
                              .input = std::move(text)});
}

void run_own_setup(Machine& machine) {
  const run::Role& role = machine.role();
  if (!has_own_setup(role)) return;
  SharedRun::NodeState& node = machine.shared().nodes[machine.env().self()];
  if (node.is_set_up && !(node.setup_wrote_data && machine.data_directory_is_empty())) return;
  node.is_set_up = false;
  for (const run::RoleFile& file : role.file()) write_role_file(machine, file);
  for (const std::string& command : role.setup())
    run_setup_command(machine, job_of_role(machine, command));
  node.setup_wrote_data = !machine.data_directory_is_empty();
  if (node.setup_wrote_data) run_setup_command(machine, {.line = "sync", .directory = "/"});
  machine.files().outside_data().forget_writes();
  node.is_set_up = true;
}

void await_readiness(Machine& machine, const Job* program) {
  machine.shared().phase->grant(machine.env().self(), start_period_of_image(machine));
  const NodeTime begin = machine.env().now();
  for (Duration pause = kFirstReadinessPause;; pause = std::min(2 * pause, kMaxReadinessPause)) {
    machine.env().sleep(pause);
    const std::shared_ptr<Job> job =
        run_health_check(machine, std::min(health_timeout(machine), time_left_for_setup(machine)));
    if (job->succeeded() || gives_up_optional_health(machine, machine.env().now() - begin)) return;
    const bool has_exited = program != nullptr && program->has_ended;
    if (has_exited || time_left_for_setup(machine) <= 2 * kMaxReadinessPause) {
      Breakdown of_test = breakdown_of(*job);
      if (!job->status && machine.plan().container)
        of_test.what += fmt::format(" (its timeout is {} ms)", health_timeout(machine) / 1ms);
      const Breakdown quoted = has_exited ? breakdown_of(*program) : of_test;
      fail_as_late(machine,
                   {.what = fmt::format("never got ready: `{}` {}{}", of_test.command, of_test.what,
                                        has_exited ? "; the server " + quoted.what : ""),
                    .output = quoted.output});
    }
  }
}

// A declared port is no promise, so the set-up goes on without it after a while.
void await_listening(Machine& machine, const Job* program) {
  constexpr Duration kPatience = 30s;
  const std::optional<ContainerPlan>& container = machine.plan().container;
  if (!container || !container->has_ports || has_health_check(machine) || machine.role().client())
    return;
  Env& env = machine.env();
  const NodeTime end = env.now() + std::min(kPatience, time_left_for_setup(machine) / 2);
  while (!machine.shared().counts->nodes[env.self()].listens && env.now() < end &&
         (program == nullptr || !program->has_ended))
    env.sleep(kFirstReadinessPause);
}

void finish_setup_phase(Machine& machine) {
  const Setup& setup = machine.setup();
  SharedRun& shared = machine.shared();
  for (const std::vector<NodeId>* group : {&setup.servers, &setup.clients}) {
    for (const NodeId node : *group) {
      if (role_of(*setup.scenario, node) == nullptr) continue;  // a built-in client
      while (!shared.nodes[node].is_ready) shared.node_got_ready.wait();
    }
  }
  for (const std::string& command : shared.plan.setup) {
    end_first_start(machine);  // the command can reach this node's server without the network
    run_setup_command(machine, {.line = machine.filled(command),
                                .directory = setup.scenario->directory(),
                                .purpose = guest::CommandPurpose::kOfScenario});
  }
  shared.nodes_are_set_up = true;
  shared.node_got_ready.notify_all();
  for (const NodeId client : setup.clients) {
    const run::Role* const role = role_of(*setup.scenario, client);
    while (role != nullptr && role->ends_setup() && !shared.nodes[client].has_asked_for_turn)
      shared.node_got_ready.wait();
  }
  if (machine.shared().options.data) machine.log("(the set-up is over)");
  if (!has_composer(setup)) shared.phase->end();
}

// Faults need their time, so the set-up must end before they do, unless they wait for it. If they
// may strike it, it can go on after them.
Duration latest_end_of_setup(const Machine& machine) {
  const Setup& setup = machine.setup();
  const run::Scenario& data = *setup.scenario;
  if (counts_from_setup(data)) return setup_bound(data) + machine.shared().phase->granted();
  if (!data.faults().during_setup()) return faults_end(data);
  return faults_end(data) + (setup.clients.empty() ? settle_time(data) : progress_bound(data)) / 2;
}

}  // namespace

bool is_setting_up(const Machine& machine) {
  return has_setup_phase(*machine.setup().scenario) && !machine.shared().phase->is_over();
}

Duration time_left_for_setup(const Machine& machine) {
  if (!is_setting_up(machine)) return kForever;
  return kStart + latest_end_of_setup(machine) - machine.env().scheduler().now();
}

void fail_as_late(Machine& machine, Breakdown late) {
  const run::Scenario& data = *machine.setup().scenario;
  late.cause = Cause::kLateSetup;
  late.due = "a set-up that is over ";
  if (data.faults().during_setup()) {
    late.due += fmt::format("{} ms after the faults",
                            (latest_end_of_setup(machine) - faults_end(data)) / 1ms);
  } else if (counts_from_setup(data)) {
    late.due += fmt::format("before limits.setup_ms = {}", setup_bound(data) / 1ms);
    if (const Duration granted = machine.shared().phase->granted(); granted > Duration::zero())
      late.due += fmt::format(", plus {} ms for the start periods of images", granted / 1ms);
  } else {
    late.due += fmt::format(
        "before faults.end_ms = {}; with faults {{ after_setup: true }} the faults wait for it",
        faults_end(data) / 1ms);
  }
  machine.break_down(blame_stand_in(machine, std::move(late), 0));
}

JobOptions job_of_role(const Machine& machine, std::string_view command) {
  return {.line = machine.filled(command), .directory = machine.plan().command.directory};
}

void prepare_node(Machine& machine) {
  run_own_setup(machine);
  machine.shared().mounts.add(machine.env().self(), machine.plan(), machine.files());
}

void forget_setup_on_disk(const Machine& machine) {
  SharedRun::NodeState& node = machine.shared().nodes[machine.env().self()];
  if (node.setup_wrote_data) node.is_set_up = false;
}

void announce_when_ready(Machine& machine, const Job* program) {
  if (!is_setting_up(machine)) return;
  if (has_health_check(machine)) await_readiness(machine, program);
  await_listening(machine, program);
  if (has_health_check(machine)) end_first_start(machine);
  machine.shared().nodes[machine.env().self()].is_ready = true;
  if (has_health_check(machine))
    machine.shared().nodes[machine.env().self()].first_healthy = machine.env().scheduler().now();
  machine.shared().node_got_ready.notify_all();
  if (machine.env().self() == machine.setup().servers.front()) finish_setup_phase(machine);
}

void fail_with(Machine& machine, const Job& job, std::string due) {
  const SharedRun::NodeState& node = machine.shared().nodes[machine.env().self()];
  const bool has_disk_fault = node.had_disk_error || node.disk_is_damaged;
  Breakdown breakdown = breakdown_of(job);
  breakdown.due = std::move(due);
  if (!machine.plan().image && !has_disk_fault && lacks_module(breakdown.output))
    machine.break_down(blame_stand_in(machine, std::move(breakdown), job.status.value_or(0)));
  if (is_setting_up(machine) && has_disk_fault) {
    breakdown.kind = Breakdown::Kind::kNotTested;
    breakdown.what = fmt::format("had a disk error in the set-up: `{}` {}",
                                 std::exchange(breakdown.command, ""), breakdown.what);
    machine.break_down(breakdown);
  }
  if (is_setting_up(machine) && machine.role().client() && machine.role().ends_setup()) {
    breakdown.kind = Breakdown::Kind::kNotTested;
    breakdown.command.clear();
    breakdown.what = "could not set the test up, which is a mistake of the test";
    machine.break_down(breakdown);
  }
  const bool restarts =
      !machine.role().client() && (has_disk_fault || machine.shared().options.restarts_on_exit);
  if (restarts && !is_setting_up(machine)) {
    reach(machine.env(), fmt::format("{}.fail_stop", machine.shared().options.dialect.name));
    machine.env().fail_stop(guest::describe_status(*job.status));
  }
  const auto& packages = machine.role().package();
  if (breakdown.due.empty() && !packages.empty() && number(machine.env().incarnation()) == 1)
    breakdown.due =
        "a program that keeps running; the role needs the packages " + join_with(packages, " ");
  machine.break_down(blame_stand_in(machine, std::move(breakdown), job.status.value_or(0)));
}

}  // namespace seedbed::programs
