#include "tools/cli/exec/command.h"

#include <fmt/format.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>

#include "sim/core/check.h"
#include "sim/explore/limit_endings.h"
#include "sim/report/text.h"
#include "sim/run/plan/exec_names.h"
#include "tools/cli/common/arguments.h"
#include "tools/cli/common/partial_program.h"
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

ExecReport report_of_one_run(const Scenario& scenario, ObservedRunOptions options,
                             const ExecArguments& arguments) {
  options.passes_output_on = !arguments.json;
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
  if (!result.stale.empty()) {
    report.notes.push_back(
        fmt::format("The run did not reach {} of the reproducer. If the program has changed, "
                    "hunt again.",
                    count_text(result.stale.size(), "line")));
  }
  note_limitations(report, scenario, result.probes);
  return report;
}

ExecReport exec_once(const ExecArguments& arguments, const Context& context) {
  if (!arguments.replay) {
    const uint64_t seed = parse_seed(arguments.seed.value_or("1"));
    return report_of_one_run(exec_scenario(arguments, context), {.seed = seed}, arguments);
  }
  const Reproducer recorded = exec_reproducer(arguments, context);
  return report_of_one_run(recorded.scenario, {.seed = recorded.seed, .script = &recorded.script},
                           arguments);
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
