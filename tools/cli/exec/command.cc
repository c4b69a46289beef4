#include "tools/cli/exec/command.h"

#include <fmt/format.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>

#include "sim/core/check.h"
#include "sim/core/join.h"
#include "sim/explore/replay/limit_endings.h"
#include "sim/explore/replay/variables.h"
#include "sim/report/text.h"
#include "sim/run/roles/exec_names.h"
#include "tools/cli/common/arguments.h"
#include "tools/cli/common/named_programs.h"
#include "tools/cli/common/partial_program.h"
#include "tools/cli/exec/go_test_binary.h"
#include "tools/cli/exec/scenario.h"
#include "tools/cli/exec/search.h"
#include "tools/cli/exec/suite/command.h"

namespace seedbed {
namespace {

// Of a single run in which the command did not exit, as for timeout(1).
constexpr int kExitCommandStopped = 124;
constexpr int kExitCommandNotTested = 125;

void check_exec_arguments(const ExecArguments& arguments, bool hunts) {
  if (arguments.command.empty() && !arguments.replay)
    throw ConfigError("name a command, as in `seedbed exec --seeds 100 -- ./my_test`");
  if (arguments.suite.empty() && (arguments.hunt.shard || arguments.hunt.reports.junit))
    throw ConfigError("--shard and --junit are for a suite: give --suite");
  if (!arguments.suite.empty() && (arguments.seed || arguments.replay))
    throw ConfigError("--seed and --replay are for one test, and do not go with --suite");
  if ((hunts && (arguments.seed || arguments.replay)) || (arguments.seed && arguments.replay))
    throw ConfigError("choose one of --seed, --replay, and a hunt with --seeds or --time");
  if (!hunts && (arguments.record || arguments.keep_going))
    throw ConfigError("--record and --keep-going are for a hunt: give --seeds or --time");
  if (std::ranges::count(arguments.write_back, "") > 0)
    throw ConfigError("--write-back is empty: name a file or a folder");
}

ExecReport report_of_one_run(const Scenario& scenario, const ObservedRunOptions& options,
                             const ExecArguments& arguments) {
  ExecReport report{.seed = options.seed,
                    .coverage = CodeCoverage(arguments.hunt.coverage, {scenario})};
  report.coverage.start();
  report.run = observe_run(scenario, options, arguments);
  report.coverage.finish();
  const RunResult& result = report.run->result;
  if (result.verdict != Verdict::kPass) {
    report.outcome = result.verdict == Verdict::kInconclusive ? kExitInconclusive : kExitFinding;
    if (report.outcome == kExitFinding) report.failing_seeds = {options.seed};
    if (result.reason_check != exec_names::kSucceeds || was_starved(result))
      report.headline = result.reason;
  }
  note_limitations(report, scenario, result.probes);
  return report;
}

// The output is held back, because another schedule may be the one to show.
ExecReport exec_replay(const ExecArguments& arguments, const Context& context) {
  Reproducer recorded = exec_reproducer(arguments, context);
  const std::string recorded_command = recorded.scenario.data.command();
  apply_exec_arguments(recorded.scenario, arguments);
  std::vector<std::string> restored = restore_variables(recorded.manifest, recorded.scenario);
  const auto report_of = [&](const Reproducer& one) {
    return report_of_one_run(one.scenario, {.seed = one.seed, .script = &one.script}, arguments);
  };
  ExecReport report = report_of(recorded);
  std::vector<std::string> changes;
  // `go test` builds its binary in a new folder each time.
  if (recorded.scenario.data.command() != recorded_command && !go_test_line(arguments.command, ""))
    changes.push_back("the recorded command was: " + recorded_command);
  if (recorded.manifest.kernel().empty()) {
    for (std::string& change :
         changes_since_hash_lines(recorded.scenario, read_file(*arguments.replay)))
      changes.push_back(std::move(change));
  }
  Reproduction found = assess_replay(recorded, report.run->result, changes, context);
  found.restored = std::move(restored);
  if (found.nearby) report = report_of(*found.nearby);
  report.notes.push_back(fmt::format("Replay: {}.", found.sentence()));
  const bool is_same = found.outcome == Reproduction::Outcome::kSameRun;
  for (const std::string& cause : found.causes())
    report.notes.push_back(fmt::format("{}: {}.", is_same ? "Note" : "Cause", cause));
  if (!found.restored.empty())
    report.notes.push_back(
        fmt::format("Restored as recorded: {}.", join_with(found.restored, ", ")));
  report.reproduction = std::move(found);
  return report;
}

ExecReport exec_once(const ExecArguments& arguments, const Context& context) {
  if (arguments.replay) return exec_replay(arguments, context);
  const uint64_t seed = parse_seed(arguments.seed.value_or("1"));
  return report_of_one_run(exec_scenario(arguments, context),
                           {.seed = seed, .passes_output_on = !arguments.json}, arguments);
}

bool has_piped_input() {
  struct stat status {};
  int bytes = 0;
  return fstat(STDIN_FILENO, &status) == 0 && S_ISFIFO(status.st_mode) &&
         ioctl(STDIN_FILENO, FIONREAD, &bytes) == 0 && bytes > 0;
}

bool uses_data_directory(const ExecArguments& arguments) {
  const auto is_below = [](const std::string& path) { return (path + "/").starts_with("/data/"); };
  return is_below(std::filesystem::current_path()) ||
         std::ranges::any_of(arguments.command, is_below);
}

}  // namespace

int run_exec(const ExecArguments& arguments, const Context& context) {
  const bool is_suite = !arguments.suite.empty();
  const bool hunts = is_suite || arguments.hunt.seeds || arguments.hunt.time;
  check_exec_arguments(arguments, hunts);
  require_linked("servers", context.program);
  if (is_suite) return run_suite(arguments, context);
  ExecReport report =
      hunts ? search_for_failure(exec_scenario(arguments, context), arguments, context)
            : exec_once(arguments, context);
  if (!arguments.input && has_piped_input())
    report.notes.emplace_back("The command did not get the piped input: give `--stdin -`.");
  if (uses_data_directory(arguments))
    report.notes.emplace_back("The command's /data is a simulated disk, without the host's files.");
  print_exec_report(report, arguments);
  report.coverage.write_lcov();
  if (hunts || report.outcome == kExitExpected) return report.outcome;
  if (report.outcome == kExitInconclusive) return kExitCommandNotTested;
  // A recorded assertion may fail although the command exits with 0.
  return std::max(report.run->exit_code.value_or(kExitCommandStopped), 1);
}

}  // namespace seedbed
