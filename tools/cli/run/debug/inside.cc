// The run is replayed once to find the moment, and again up to there.
#include "tools/cli/run/debug/inside.h"

#include <fmt/format.h>
#include <sys/wait.h>

#include <algorithm>

#include "sim/core/join.h"
#include "sim/driver/files/output_file.h"
#include "sim/explore/record.h"
#include "sim/os/process/inspection.h"
#include "sim/os/process/node_programs.h"
#include "sim/os/process/quoted_word.h"
#include "sim/report/text.h"
#include "sim/run/plan/subject.h"
#include "sim/run/roles/scenario_inputs.h"
#include "sim/run/script.h"
#include "sim/run/simulation.h"
#include "sim/run/suggest.h"
#include "tools/cli/common/event_argument.h"
#include "tools/cli/common/safe_output.h"
#include "tools/cli/run/debug/debugged_run.h"

namespace seedbed {
namespace {

// `name` is that of a node, or of a role, which stands for its first node.
NodeId node_to_inspect(const std::string& name, const Scenario& scenario,
                       const std::set<NodeId>& with_programs) {
  const std::vector<std::string> names = node_names(scenario);
  const std::vector<std::string> roles = node_parts(scenario);
  std::vector<std::string> choices;
  for (const NodeId node : with_programs) {
    const std::string role = number(node) < roles.size() ? roles[number(node)] : "";
    if (names.at(number(node)) == name || (!role.empty() && role == name)) return node;
    choices.push_back(names[number(node)] + (role.empty() ? "" : " (" + role + ")"));
  }
  if (choices.empty()) throw ConfigError("--inside is for programs, and this run has none");
  throw ConfigError(
      fmt::format("--inside {}: the nodes with programs are {}", name, list_text(choices, 200)));
}

std::string seconds_of(Time time) {
  return fmt::format("{:.6f} s", std::chrono::duration<double>(time - kStart).count());
}

// Replays the run once.
Inspection plan_inspection(const DebuggedRun& run, const InsideArguments& arguments,
                           const Context& context) {
  const std::string moment = arguments.moment.value_or("failure");
  const std::optional<Duration> time =
      moment.ends_with('s') ? duration_from_words(moment) : std::nullopt;
  if (!time && moment != "failure" && moment.find_first_not_of("0123456789") != std::string::npos)
    throw ConfigError(fmt::format(
        "--at {}: expected 'failure', a time such as 4.2s, or the number of an event", moment));
  // A wrong number is refused before the run.
  const bool is_number = !time && moment != "failure";
  EventIndex event = is_number ? parse_event("--at", moment).value() : EventIndex{1};
  std::set<NodeId> with_programs;
  EachEvent survey([&](const TraceEvent& one) {
    if (NodePrograms::of(one.node) != nullptr) with_programs.insert(one.node);
    if (time && one.time <= kStart + *time) event = one.index;
  });
  std::string trace;
  Runner runner;
  const Scenario& scenario = run.recorded.scenario;
  const RunResult result = record_run(
      runner, scenario, run.recorded.seed, {}, [&](std::string_view bytes) { trace += bytes; },
      run.options(survey));
  Inspection inspection{.node = node_to_inspect(*arguments.node, scenario, with_programs)};
  if (time && kStart + *time > result.end)
    throw ConfigError(fmt::format("--at {}: the run ends at {}", moment, seconds_of(result.end)));
  if (moment == "failure") event = failure_events("--at", result).back();
  require_event("--at", event, result.events);
  warn_if_another_run(run, trace, result, event, context);
  if (time && subject_of(scenario).has_own_io) {
    inspection.time = kStart + *time;
  } else {  // the last event only says that the run is over
    inspection.event = EventIndex{std::min(number(event), result.events - 1)};
  }
  return inspection;
}

void carry_out_inspection(const DebuggedRun& run, Inspection& inspection) {
  // The hosts of real servers watch for the moment themselves.
  const bool is_on_stdin = !subject_of(run.recorded.scenario).has_own_io;
  EachEvent watcher([&](const TraceEvent& event) {
    if (!is_on_stdin || event.index < *inspection.event || inspection.started_at) return;
    if (!inspection.due_at) inspection.due_at = event.time;
    const NodePrograms* const programs = NodePrograms::of(inspection.node);
    if (programs == nullptr) return;
    inspection.started_at = event.time;
    programs->inspect(inspection);
  });
  Scenario inspected = run.recorded.scenario;
  own_inputs(inspected).inspection = &inspection;
  Runner().run(inspected, run.recorded.seed, run.options(watcher));
}

}  // namespace

int inspect_replay(const DebuggedFile& file, const InsideArguments& arguments,
                   const Context& context) {
  const DebuggedRun run = load_debugged_run(file, context);
  Inspection inspection = plan_inspection(run, arguments, context);
  std::vector<std::string> words = arguments.command;
  std::ranges::transform(words, words.begin(), as_one_word);
  inspection.line = join_with(words, " ");
  carry_out_inspection(run, inspection);
  const std::string node = node_names(run.recorded.scenario).at(number(inspection.node));
  if (inspection.started_at) {
    fmt::print(
        stderr, "{}: inside {} at {}{}\n", context.program.name, node,
        seconds_of(*inspection.started_at),
        inspection.started_at == inspection.due_at
            ? ""
            : fmt::format(", because it was down or paused at {}", seconds_of(*inspection.due_at)));
  }
  for (const auto& [descriptor, bytes] : inspection.output) {
    if (!pass_output_on(descriptor, bytes))
      throw OutputError("the command's output could not be written");
  }
  if (const std::optional<int> status = inspection.status)
    return WIFEXITED(*status) ? WEXITSTATUS(*status) : 128 + WTERMSIG(*status);
  throw ConfigError(fmt::format(
      "--inside {}: the command {}", node,
      inspection.obstacle.empty() ? "could not start before the run ended" : inspection.obstacle));
}

}  // namespace seedbed
