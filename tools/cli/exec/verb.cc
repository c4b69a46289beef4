#include "tools/cli/exec/verb.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>

#include "tools/cli/common/verb.h"
#include "tools/cli/exec/command.h"

namespace seedbed {
namespace {

constexpr const char* kExecExitCodes = R"(

Exit codes:
  A search exits with 0 if all seeds passed, 1 if one failed, 2 if it was
  inconclusive, and 6 if a seed both passed and failed. A single run exits with
  the command's status, with 124 after a deadlock or at a limit, with 125 if it
  was inconclusive, and with 128+N if signal N killed the command. Wrong
  arguments give 4, and an internal error gives 3.)";

// Returns a function that adds an option with one value to `verb`.
auto exec_option_adder(CLI::App& verb) {
  return [&verb](const char* name, auto& value, const char* type, const char* what) {
    verb.add_option(name, value, what)->type_name(type)->allow_extra_args(false);
  };
}

// The options that choose which runs are made.
void add_exec_modes(CLI::App& verb, ExecArguments& arguments) {
  const auto add = exec_option_adder(verb);
  verb.add_option("COMMAND", arguments.command,
                  "A program and its arguments, after --. The files that it writes are discarded "
                  "after each run");
  start_group(verb, "Search for a failure");
  add("--seeds", arguments.hunt.seeds, "N|A..B",
      "Run the seeds 1 to N, or A to B, until one fails");
  add("--time", arguments.hunt.time, "D",
      "Search for this long, such as 30s or 5m. Without --seeds, run new seeds until then");
  add_switch(verb, arguments.keep_going, {"--keep-going", "--fail-fast"},
             "Run all seeds, count those that fail, and show each different failure");
  add("--workers", arguments.hunt.workers, "W",
      "Run seeds in W processes at once [one for each core]");
  add("--twice", arguments.hunt.twice, "PERMILLE",
      "Run this many of every 1000 seeds twice, to detect nondeterminism [0]");
  add("--record", arguments.record, "FILE",
      "Write the reproducer to FILE, which with --suite is a folder [under TMPDIR]");
  add("--shrink-time", arguments.shrink_time, "D",
      "Spend about this long on shrinking and explaining a failure [90s of processor time]");
  add_switch(verb, arguments.no_shrink, {"--no-shrink", "--shrink"},
             "Report the failing seed without shrinking it");
  start_group(verb, "Repeat one run");
  add("--seed", arguments.seed, "N",
      "Run once with this seed, and pass on the command's output and exit status [1]");
  add("--replay", arguments.replay, "FILE",
      "Repeat the run of a reproducer or bundle; COMMAND may be left out");
  start_group(verb, "Test suites");
  verb.add_flag("--suite", arguments.suite,
                "Search in each test that COMMAND runs, alone and together with the others, and "
                "rank those that fail. --time is for all "
                "tests together, and --seeds for each [20]. If the test runner is not recognised, "
                "name it, as in --suite=pytest");
  verb.add_flag("--shuffle", arguments.shuffle,
                "Also run the suite's tests together in other orders than COMMAND does");
  verb.add_flag("--alone", arguments.alone, "Run the suite's tests only alone, and not together");
  add("--shard", arguments.hunt.shard, "K/N", "Run only part K of N of the suite's tests");
  add("--junit", arguments.hunt.reports.junit, "FILE",
      "Write the suite's results to FILE as JUnit XML");
}

void add_exec_options(CLI::App& verb, ExecArguments& arguments) {
  const auto add = exec_option_adder(verb);
  start_group(verb, "Files and environment");
  add("--stdin", arguments.input, "FILE",
      "Give each run this input; - reads all of stdin first [stdin if it is a regular file, "
      "otherwise no input]");
  add("--write-back", arguments.write_back, "PATH",
      "Keep the files that the reported run writes at or below PATH; may be repeated");
  add("--shared-path", arguments.shared_paths, "PATH",
      "Let all runs change the real files at or below PATH; may be repeated");
  verb.add_flag("--closed", arguments.closed,
                "Give the command fixed environment variables and a fixed project path, so that a "
                "seed gives the same run on other machines");
  add("--set", arguments.settings, "FIELD=VALUE",
      "Change a setting, as in options.supervision.max_stall_ms=10; may be repeated");
  start_group(verb, "Limits");
  add("--time-limit", arguments.time_limit, "D", "The virtual time that one run may take [15m]");
  add("--step-limit", arguments.step_limit, "D",
      "The processor time that may pass until all threads wait again [2m]");
  add("--run-timeout", arguments.hunt.run_timeout, "D",
      "The processor time that one run of a search may take [1h]");
  add("--memory-limit,--run-memory", arguments.memory_limit, "SIZE",
      "The resident memory that one run may use [16g]");
  add("--output-limit", arguments.output_limit, "SIZE", "The output that one run may print [256m]");
  start_group(verb, "Output");
  verb.add_flag("--json", arguments.json,
                "Print the result and the command's output as one JSON object");
  verb.add_flag("--quiet", arguments.quiet, "Print only the command's output");
  verb.add_flag("--strace", arguments.strace, "Print the system calls of the reported run");
  add("--store", arguments.hunt.store, "FILE",
      "List each failure in this store, for `list findings`, or in none [the store of hunt]");
  start_group(verb, "Code coverage");
  arguments.hunt.coverage.add_to(verb);
}

}  // namespace

void add_exec(CLI::App& app, const Context& context, Command* chosen,
              const std::vector<std::string>& command) {
  auto arguments = std::make_shared<ExecArguments>();
  CLI::App& verb =
      add_verb(app, "exec",
               "Find and repeat the failure of a flaky test, or of any command\n"
               "The command runs unchanged in virtual time, and a seed decides the order of its "
               "threads. Search for a failing seed with --seeds or --time, and then repeat the "
               "failure with --seed or --replay.",
               "  # Search for a seed with which a flaky test fails, and repeat that seed.\n"
               "  seedbed exec --seeds 200 -- pytest -k test_queue\n"
               "  seedbed exec --seed 17 -- pytest -k test_queue\n"
               "  # Save the shrunk failure, and repeat it.\n"
               "  seedbed exec --time 5m --record flaky.repro -- build/queue_test\n"
               "  seedbed exec --replay flaky.repro\n"
               "  # Find the flaky tests of a whole suite.\n"
               "  seedbed exec --suite --time 2m -- go test ./...");
  verb.footer(verb.get_footer() + kExecExitCodes);
  add_exec_modes(verb, *arguments);
  add_exec_options(verb, *arguments);
  verb.callback([=, &context, &command] {
    arguments->command = command;
    *chosen = [=, &context] { return run_exec(*arguments, context); };
  });
}

std::vector<std::string> take_exec_command(std::vector<std::string>& words, const CLI::App& app) {
  const CLI::App& verb = *app.get_subcommand("exec");
  auto end = words.begin() + 1;
  while (end != words.end() && end->size() > 1 && end->starts_with('-') && *end != "--") {
    const CLI::Option* option = verb.get_option_no_throw(*end++);
    if (option != nullptr && option->get_items_expected_min() > 0 && end != words.end() &&
        *end != "--")
      ++end;
  }
  std::vector<std::string> command(end != words.end() && *end == "--" ? end + 1 : end, words.end());
  if (end != words.end() && *end != "--" && std::ranges::count(command, "--seeds") > 0)
    fmt::print(stderr, "seedbed: --seeds goes to your command; to search, write it before that\n");
  words.erase(end, words.end());
  return command;
}

}  // namespace seedbed
