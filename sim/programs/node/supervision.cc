#include "sim/programs/node/supervision.h"

#include <fmt/format.h>

#include "sim/core/guard.h"
#include "sim/os/process/host/closed_environment.h"
#include "sim/os/process/host/host_view.h"
#include "sim/os/process/host/program_inputs.h"
#include "sim/os/process/host/project.h"
#include "sim/os/supervisor/file_tree.h"
#include "sim/os/supervisor/strace/strace.h"
#include "sim/programs/node/stall_settings.h"
#include "sim/programs/node/world_port.h"
#include "sim/run/roles/program_roles.h"
#include "sim/run/roles/scenario_inputs.h"
#include "sim/run/roles/start_date.h"

namespace seedbed::programs {
namespace {

constexpr Site kProcessId("program.process_id", ChoiceClass::kAmbient);
constexpr Site kStartDelay("program.start_delay", ChoiceClass::kAmbient);
// As on one real machine, the programs of two nodes never have the same process id.
constexpr uint64_t kProcessIdsPerNode = 25'000;

}  // namespace

Supervision default_supervision() {
  Supervision settings;
  settings.set_level(Supervision::AUTO);
  settings.set_switch_percent(5);
  settings.set_processors(4);
  return settings;
}

std::optional<Objection> objection_to_supervision(const Supervision& settings,
                                                  const run::Scenario& data) {
  const auto objection = [](const std::string& name, const std::string& what) {
    const std::string path = "options.supervision." + name;
    return Objection{path, path + what};
  };
  if (!Supervision::Level_IsValid(settings.level()) || settings.level() == Supervision::UNSET)
    return objection("level", " is none of AUTO, SUPERVISED, UNMODIFIED");
  if (const int percent = settings.switch_percent(); percent < 0 || percent > 100)
    return objection("switch_percent", fmt::format(" = {} is outside 0..100", percent));
  if (const int processors = settings.processors(); processors < 1 || processors > 64)
    return objection("processors", fmt::format(" = {} is outside 1..64", processors));
  if (const int sleep = settings.min_sleep_us(); sleep < 0 || sleep > 100'000)
    return objection("min_sleep_us", fmt::format(" = {} is outside 0..100000", sleep));
  if (settings.has_private_files_mib() && settings.private_files_mib() < 1)
    return objection("private_files_mib", " must be at least 1");
  for (const std::string& path : settings.shared_path()) {
    if (path.empty()) return objection("shared_path", " is empty: name a file or a folder");
  }
  for (const std::string& name : settings.pass_env()) {
    if (name.empty() || name.find('=') != std::string::npos)
      return objection("pass_env", fmt::format(" = \"{}\" is no name of a variable", name));
  }
  return objection_to_stalls(settings, data);
}

std::vector<ProbeSpec> supervision_probes(const std::string& protocol) {
  return {
      {protocol + ".no_supervisor", fmt::format("{} The obstacle:", kNoSupervisor), true},
      {protocol + ".random_addresses",
       "Addresses are random, because personality(2) is refused here, so a program that depends on "
       "them will not repeat. Give a container --security-opt seccomp=unconfined.",
       true},
      {protocol + kUnsupportedCallProbe,
       "These system calls are not supported, and returned an error:", true},
      {protocol + kRoutineCallProbe,
       "These system calls are not supported, but the program's runtime tries them routinely, so "
       "they excuse only a failure that names their error:",
       true},
      {protocol + kParkedLoopProbe,
       "These loops wait without a system call, and were parked:", true},
      {protocol + kBreakpointsProbe, "The breakpoints for stalls or coverage met a limit:", true},
      {protocol + kStallProbe, "a thread was stalled"}};
}

std::shared_ptr<const ClosedEnvironment> closed_environment_of(const Supervision& settings,
                                                               const Setup* setup) {
  if (!settings.closed_environment() || setup == nullptr) return nullptr;
  const ChildDoor door;
  std::vector<ChildCommand> commands;
  for (const NamedCommand& named : commands_of(*setup->scenario))
    commands.push_back({named.command.line, named.command.directory});
  return std::make_shared<ClosedEnvironment>(
      ClosedEnvironment{.project = project_of(setup->scenario->directory(), commands),
                        .ready_scenarios = host_view().ready_scenarios,
                        .passed = {settings.pass_env().begin(), settings.pass_env().end()}});
}

guest::GuestOptions guest_options(Env& env, const Supervision& settings, const Setup* setup,
                                  guest::RunState& run, guest::GuestOptions options) {
  if (settings.crash_discards_files()) run.discard_files(options.name);
  options.first_process_id = static_cast<int>(number(env.self()) * kProcessIdsPerNode +
                                              env.random(kProcessId, kProcessIdsPerNode / 2));
  options.processors = settings.processors();
  options.start_delay = Duration(env.random(kStartDelay, kMaxStartDelay.count()));
  options.files = run.files_of(options.name, options.command,
                               {settings.shared_path().begin(), settings.shared_path().end()});
  if (settings.has_private_files_mib())
    options.files->private_space().set_limit(uint64_t{1} * settings.private_files_mib() << 20);
  if (options.files->closed() == nullptr && options.files->root_files() == nullptr)
    options.files->close(closed_environment_of(settings, setup));
  options.min_sleep = std::chrono::microseconds(settings.min_sleep_us());
  options.log = run.log();
  if (setup != nullptr) options.wall_time_at_start = start_of_wall_clock(*setup->scenario);
  options.finds_lock_cycles = settings.stall_percent() > 0;
  if (guest::Strace* const strace = ProgramScope::inputs().strace)
    strace->use_clock([&scheduler = env.scheduler()] { return scheduler.now() - kStart; });
  return options;
}

std::shared_ptr<guest::RunState> run_state_of(const Setup& setup) {
  std::shared_ptr<guest::RunState> state = setup.views->get<guest::RunState>();
  setup.views->get<ProgramResultsView>()->results = state->results();
  return state;
}

}  // namespace seedbed::programs
