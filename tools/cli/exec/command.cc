#include "tools/cli/exec/command.h"

#include <fmt/format.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>

#include "sim/core/check.h"
#include "sim/core/join.h"
#include "sim/driver/files/output_file.h"
#include "sim/driver/files/reproducer_files.h"
#include "sim/driver/flaky/go_test_binary.h"
#include "sim/driver/flaky/plain_tests.h"
#include "sim/driver/flaky/search.h"
#include "sim/driver/load/named_programs.h"
#include "sim/report/text.h"
#include "sim/run/roles/scenario_inputs.h"
#include "tools/cli/common/arguments.h"
#include "tools/cli/common/interrupt.h"
#include "tools/cli/common/partial_program.h"
#include "tools/cli/common/safe_output.h"
#include "tools/cli/exec/command_line.h"
#include "tools/cli/exec/report.h"
#include "tools/cli/exec/scenario.h"
#include "tools/cli/exec/suite/command.h"
#include "tools/cli/hunt/plan.h"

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
  if (arguments.suite.empty() && arguments.shuffle)
    throw ConfigError("--shuffle is for a suite: give --suite");
  if (arguments.alone && (arguments.suite.empty() || arguments.shuffle))
    throw ConfigError("--alone is for a suite without --shuffle");
  if (!arguments.suite.empty() && (arguments.seed || arguments.replay))
    throw ConfigError("--seed and --replay are for one test, and do not go with --suite");
  if ((hunts && (arguments.seed || arguments.replay)) || (arguments.seed && arguments.replay))
    throw ConfigError("choose one of --seed, --replay, and a hunt with --seeds or --time");
  if (!hunts && (arguments.record || arguments.keep_going))
    throw ConfigError("--record and --keep-going are for a hunt: give --seeds or --time");
  if (!hunts && arguments.hunt.store)
    throw ConfigError("--store is for a hunt: give --seeds or --time");
  if (std::ranges::count(arguments.write_back, "") > 0)
    throw ConfigError("--write-back is empty: name a file or a folder");
}

ExecReport report_of_one_run(Scenario scenario, uint64_t seed, const run::Script* script,
                             const ExecArguments& arguments) {
  RunDisplay display = display_of(arguments);
  if (!arguments.json && !arguments.replay) display.pass_output_on = pass_output_on;
  CodeCoverage coverage(arguments.hunt.coverage, {scenario});
  own_inputs(scenario).block_watcher = coverage.start();
  ExecReport report{run_command_once(scenario, seed, script, display)};
  coverage.finish();
  report.coverage = std::move(coverage);
  return report;
}

void add_repeat_commands(ExecReport& report, const ExecArguments& arguments,
                         const Context& context) {
  const auto command_with = [&](const std::string& flags) {
    return exec_command_line(flags, arguments.command, std::filesystem::current_path(), context);
  };
  if (!report.failing_seeds.empty()) {
    report.repeat_seed = command_with(fmt::format(
        "--seed {}{}{}", *report.seed, scenario_options_text(arguments),
        report.max_stall_ms > 0 ? " --set " + setting_of_max_stall(report.max_stall_ms) : ""));
  }
  if (!report.reproducer.empty())
    report.repeat_shrunk = command_with("--replay " + shell_word(report.reproducer));
}

ExecReport exec_hunt(const ExecArguments& arguments, const Context& context) {
  const Scenario scenario = exec_scenario(arguments, context);
  Hunt hunt{.options = campaign_options(arguments.hunt)};
  choose_seeds(arguments.hunt, hunt);
  FailureSearchOptions options = search_options_of(arguments, hunt.options, context);
  if (arguments.record) {
    const std::filesystem::path folder = std::filesystem::path(*arguments.record).parent_path();
    if (!folder.empty()) make_record_folder(folder);
    require_writable(*arguments.record, OutputKind::kReproducer);
  }
  const PlainTests tests = tests_of_plain_command(scenario);
  options.tests = tests.results.tests_that_ran();
  options.prints_ids = tests.runner != nullptr && tests.runner->prints_ids;
  const InterruptGuard guard;
  CodeCoverage coverage(arguments.hunt.coverage, {scenario});
  options.coverage = coverage.start();
  ExecReport report{search_for_failure(scenario, options, context.driver(arguments.quiet))};
  coverage.finish();
  report.coverage = std::move(coverage);
  if (report.outcome == SearchOutcome::kPass && tests.runs_none()) {
    report.outcome = SearchOutcome::kInconclusive;
    report.headline += tests.results.tests.empty()
                           ? ", but no test ran: the command selects none"
                           : ", but no test ran: the test runner has skipped each";
  }

  add_repeat_commands(report, arguments, context);
  for (const CommandResult& other : report.others)
    add_repeat_commands(report.other_reports.emplace_back(ExecReport{other}), arguments, context);
  if (!report.reproducer.empty() && !go_test_line(arguments.command, ""))
    report.pack_command = fmt::format("{} pack {}", context.called, shell_word(report.reproducer));
  return report;
}

// The output is held back, because another schedule may be the one to show.
ExecReport exec_replay(const ExecArguments& arguments, const Context& context) {
  PreparedReplay ready = exec_reproducer(arguments, context);
  Reproducer& recorded = ready.reproducer;
  const std::string recorded_command = recorded.scenario.data.command();
  apply_exec_arguments(recorded.scenario, arguments);
  const auto report_of = [&](const Reproducer& one) {
    return report_of_one_run(one.scenario, one.seed, &one.script, arguments);
  };
  ExecReport report = report_of(recorded);
  std::vector<std::string> changes = ready.known_changes;
  // `go test` builds its binary in a new folder each time.
  if (recorded.scenario.data.command() != recorded_command && !go_test_line(arguments.command, ""))
    changes.push_back("the recorded command was: " + recorded_command);
  Reproduction found = assess_replay(recorded, report.run->result, changes, context.driver());
  report.outcome = classify(report.run->result.verdict);
  found.restored = ready.restored;
  if (found.nearby) report = report_of(*found.nearby);
  report.notes.push_back(fmt::format("Replay: {}.", found.sentence()));
  if (!ready.remark.empty()) report.notes.push_back(fmt::format("Note: {}.", ready.remark));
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
  return report_of_one_run(exec_scenario(arguments, context), seed, nullptr, arguments);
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
  ExecReport report = hunts ? exec_hunt(arguments, context) : exec_once(arguments, context);
  if (!arguments.input && has_piped_input())
    report.notes.emplace_back("The command did not get the piped input: give `--stdin -`.");
  if (uses_data_directory(arguments))
    report.notes.emplace_back("The command's /data is a simulated disk, without the host's files.");
  OutputAttempts outputs;
  outputs.attempt([&] { report.coverage.write_lcov(); });
  print_exec_report(report, arguments);
  outputs.finish();
  if (arguments.record && !report.record_failure.empty()) return kExitInternal;
  if (hunts || report.outcome == SearchOutcome::kPass) return exit_code(report.outcome);
  if (report.outcome == SearchOutcome::kInconclusive) return kExitCommandNotTested;
  // A recorded assertion may fail although the command exits with 0.
  return std::max(report.run->exit_code.value_or(kExitCommandStopped), 1);
}

}  // namespace seedbed
