#include "tools/cli/test/verb.h"

#include <fmt/format.h>

#include <charconv>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "sim/core/check.h"
#include "sim/driver/replay/present_scenario.h"
#include "sim/driver/test/test_plan.h"
#include "sim/fault/catalogue.h"
#include "sim/run/plan/subject.h"
#include "tools/cli/common/interrupt.h"
#include "tools/cli/common/partial_program.h"
#include "tools/cli/common/reproducers.h"
#include "tools/cli/common/scenario_origin.h"
#include "tools/cli/common/verb.h"
#include "tools/cli/hunt/arguments.h"
#include "tools/cli/hunt/examples.h"
#include "tools/cli/hunt/plan.h"
#include "tools/cli/run/regress.h"
#include "tools/cli/test/output.h"

namespace seedbed {
namespace {

struct TestArguments {
  std::string scenario;
  // The limit is well above those of nodes and checkers, whose messages say which program hangs.
  HuntArguments hunt{.twice = "100", .run_timeout = "5m"};
  std::optional<std::string> seed;
  std::optional<std::string> generated;
  std::optional<std::string> reproducers;
  std::string gaps = "fail";
  std::vector<std::string> optional_faults;
  std::string max_inconclusive = "10";
  bool keep_going = false;
  bool no_shrink = false;
};

GapPolicy parse_gap_policy(const std::string& text) {
  if (text == "fail") return GapPolicy::kFail;
  if (text == "warn-coverage") return GapPolicy::kWarnOfCoverage;
  if (text == "warn") return GapPolicy::kWarn;
  throw ConfigError(fmt::format("--gaps {}: expected fail, warn or warn-coverage", text));
}

double parse_max_inconclusive(const std::string& text) {
  double percent = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), percent);
  const bool is_number = error == std::errc() && end == text.data() + text.size();
  if (is_number && percent >= 0 && percent <= 100) return percent;
  throw ConfigError(fmt::format("--max-inconclusive {}: expected a number from 0 to 100", text));
}

// Beside the scenario's file, so that the test finds its reproducers from any directory. Those of a
// scenario that came with the program are below the current directory.
std::filesystem::path folder_of_test(const TestArguments& arguments, const Context& context) {
  if (arguments.reproducers) {
    if (arguments.reproducers->empty()) throw ConfigError("--reproducers is empty: name a folder");
    return *arguments.reproducers;
  }
  const std::filesystem::path kept = kUsersReproducers;
  const ScenarioFile file =
      context.scenario_files(arguments.hunt.selection.directory).find(arguments.scenario);
  if (file.found_from_everywhere) return kept / file.name;
  return std::filesystem::proximate(file.path.parent_path() / kept / file.path.stem());
}

// Reproducers of a generated scenario must work after its file is gone, and in another checkout.
void detach_from_file(Selection& selection, const std::string& name) {
  selection.file.clear();
  selection.scenario.name = name;
  const auto make_relative = [](auto& program) {
    if (!program.directory().empty())
      program.set_directory(std::filesystem::proximate(program.directory()).string());
  };
  run::Scenario& data = selection.scenario.data;
  make_relative(data);
  for (run::Role& role : *data.mutable_role()) make_relative(role);
  for (run::CheckerProgram& checker : *data.mutable_checker()) make_relative(checker);
}

// Reading the kept reproducers also lets a partial program get their protocols in time.
Variables made_up_secrets_in(const std::filesystem::path& folder, const Context& context) {
  Variables secrets;
  std::error_code ignored;  // the test reports all that is wrong with these files
  for (const std::filesystem::path& file : reproducers_in(folder, SubFolders::kLeftOut, ignored)) {
    try {
      const Scenario kept = read_stored(file, context.protocols).reproducer.scenario;
      if (subject_of(kept).is_users_code) secrets.merge(made_up_secrets_of(kept));
    } catch (const ConfigError& error) {
      require_linked(error, context.program);
    }
  }
  return secrets;
}

Hunt hunt_of_test(const TestArguments& arguments, const Context& context) {
  HuntArguments given = arguments.hunt;
  if (arguments.seed) {
    if (given.seeds) throw ConfigError("--seed and --seeds do not go together");
    given.seeds = fmt::format("{0}..{0}", parse_seed(*arguments.seed));
  } else if (!given.seeds && !given.time) {
    given.seeds = "100";
  }
  Hunt hunt{.options = campaign_options(given)};
  hunt.options.revision = context.program.revision;
  hunt.options.until_bug = !arguments.keep_going;
  choose_seeds(given, hunt);
  if (hunt.options.seeds == 0) {
    throw ConfigError(fmt::format("--seeds {}: an empty range", given.seeds.value_or("")));
  }
  given.selection.made_up_secrets = made_up_secrets_in(folder_of_test(arguments, context), context);
  hunt.selections.push_back(select(context, given.selection, arguments.scenario));
  Scenario& scenario = hunt.selections.front().scenario;
  if (arguments.generated) detach_from_file(hunt.selections.front(), *arguments.generated);
  require_explorable(scenario, hunt.options.explorer);
  hunt.options.scenarios.push_back(scenario);
  if (has_only_examples(hunt)) hunt.options.explorer = Strategy::kUniform;  // it has no seeds
  return hunt;
}

// A reproducer of `exec` has its own command, and needs no scenario.
std::optional<std::string> reproducers_instead_of_scenario(const TestArguments& arguments) {
  if (arguments.scenario.ends_with(kReproducerSuffix)) return arguments.scenario;
  if (!arguments.scenario.empty()) return std::nullopt;
  const std::string folder = arguments.reproducers.value_or(std::string(kUsersReproducers));
  if (std::filesystem::is_directory(folder)) return folder;
  throw ConfigError(
      fmt::format("SCENARIO is required, unless {} has reproducers of `exec`", folder));
}

int test_scenario(const TestArguments& arguments, const Context& context) {
  if (const auto kept = reproducers_instead_of_scenario(arguments)) {
    return regress(
        {.directory = kept, .reports = arguments.hunt.reports, .json = arguments.hunt.json},
        context);
  }
  for (const std::string& fault : arguments.optional_faults) {
    if (find_fault(fault) != nullptr) continue;
    throw ConfigError(
        fmt::format("--optional-fault {}: there is no such fault (seedbed list faults)", fault));
  }
  check_report_files(arguments.hunt.reports);
  const InterruptGuard guard;
  const Hunt hunt = hunt_of_test(arguments, context);
  TestPlan plan{.hunt = hunt.options,
                .folder = folder_of_test(arguments, context),
                .replays_kept = !arguments.seed,
                .gaps = parse_gap_policy(arguments.gaps),
                .optional_faults = arguments.optional_faults,
                .max_inconclusive_percent = parse_max_inconclusive(arguments.max_inconclusive)};
  for (auto above = plan.folder.parent_path(); !arguments.reproducers && above.has_filename();
       above = above.parent_path()) {
    if (plan.folder_of_exec.empty() && above.filename() == kUsersReproducers)
      plan.folder_of_exec = above;
  }
  if (!arguments.no_shrink)
    plan.shrink_time = shrink_time_of(arguments.hunt.shrink_time, std::chrono::seconds(30));
  const Selection& selection = hunt.selections.front();
  if (!selection.file.empty()) plan.origin = origin_of(selection);
  plan.lacks_env_file = selection.lacks_env_file;
  for (const std::string& fault : selection.optional_faults) plan.optional_faults.push_back(fault);
  const TestReport test = run_and_report(std::move(plan), hunt, context);
  fmt::print("{}", arguments.hunt.json ? dump(test_json(test, selection, context))
                                       : test_text(test, selection, context));
  write_report_files(arguments.hunt.reports, test_junit(test, selection, context), {},
                     context.program);
  return interrupted() ? kExitInterrupted : exit_code_of_test(test);
}

void add_test_options(CLI::App& verb, TestArguments& arguments) {
  const auto add = [&](const char* name, auto& value, const char* type, const char* what) {
    return verb.add_option(name, value, what)->type_name(type);
  };
  HuntArguments& hunt = arguments.hunt;
  verb.add_option("SCENARIO", arguments.scenario,
                  "A scenario file, a Compose file, or a name from `seedbed list scenarios`. "
                  "Without one, only the reproducers are tested, such as those of `exec`");
  start_group(verb, "Search");
  add("--seeds", hunt.seeds, "N|A..B", "Run the seeds 1 to N, or A to B [100]");
  add("--seed", arguments.seed, "N", "Run only this seed, and replay no reproducers");
  add("--time", hunt.time, "D",
      "Start no new run after this much real time, such as 30s, 5m or 2h. Without --seeds, run new "
      "seeds until then");
  add("--explorer", hunt.explorer, "NAME",
      "How to choose the runs, such as uniform or auto (seedbed help hunt) [uniform]");
  add_switch(verb, arguments.keep_going, {"--keep-going", "--fail-fast"},
             "Run all seeds and all trials of example requests, even after one has failed");
  add("--twice", hunt.twice, "PERMILLE",
      "Run this many of every 1000 seeds twice, to detect nondeterminism [100]");
  start_group(verb, "Scenario");
  hunt.selection.add_to(verb);
  add("--generated", arguments.generated, "NAME",
      "For a temporary scenario file: call the scenario NAME, and store neither its path nor "
      "absolute directories in reproducers");
  start_group(verb, "Reproducers");
  add("--reproducers,--record", arguments.reproducers, "DIR",
      "The folder of this test's reproducers [seedbed_reproducers/NAME, beside your scenario "
      "file]");
  add("--shrink-time", hunt.shrink_time, "D",
      "The time limit for shrinking a failure [30s of processor time]");
  add_switch(verb, arguments.no_shrink, {"--no-shrink", "--shrink"},
             "Save the failing run without shrinking it");
  start_group(verb, "Incomplete tests");
  add("--gaps", arguments.gaps, "WHAT",
      "What to do about a gap, which is something that the runs left untested: fail, warn, or "
      "warn-coverage, which excuses only the gaps that a short hunt has by chance, such as an "
      "unreached probe or one fault that never fired [fail]");
  add("--optional-fault", arguments.optional_faults, "NAME",
      "Only warn if this fault never fires; may be repeated")
      ->allow_extra_args(false);
  add("--max-inconclusive", arguments.max_inconclusive, "PERCENT",
      "Fail if more than this percentage of the runs is inconclusive [10]");
  start_group(verb, "Output");
  add_json_option(verb, hunt);
  add("--junit", hunt.reports.junit, "FILE", "Write the results to FILE as JUnit XML");
  start_group(verb, "Workers and limits");
  add("--workers", hunt.workers, "W", "Run seeds in W processes at once [one for each core]");
  add("--run-timeout", hunt.run_timeout, "D",
      "Report a run as hanging if it takes longer than this. Time spent waiting for a processor "
      "does not count [5m]");
  add("--run-memory,--memory-limit", hunt.run_memory, "SIZE",
      "Stop and report a run that uses more memory than this [2g]");
}

}  // namespace

void add_test(CLI::App& app, const Context& context, Command* chosen) {
  auto arguments = std::make_shared<TestArguments>();
  CLI::App& verb = add_verb(
      app, "test",
      "Replay saved failures, then hunt and save a new one; for CI\n"
      "A reproducer is a file that repeats a failing run. The test first replays its saved "
      "reproducers. If none fails, it runs seeds until one fails, shrinks that failure, and saves "
      "its reproducer for the next time.",
      if_runs_programs(
          context, "  seedbed test compose.yaml --explorer auto --time 5m --junit report.xml\n") +
          "  seedbed test raft/crashes --seeds 50\n"
          "  seedbed test raft/crashes --reproducers kept --gaps warn --json");
  add_test_options(verb, *arguments);
  verb.callback(
      [=, &context] { *chosen = [=, &context] { return test_scenario(*arguments, context); }; });
}

}  // namespace seedbed
