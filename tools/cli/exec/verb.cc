#include "tools/cli/exec/verb.h"

#include <memory>

#include "tools/cli/common/verb.h"
#include "tools/cli/exec/command.h"

namespace seedbed {
namespace {

void add_exec_options(CLI::App& verb, ExecArguments& arguments) {
  const auto add = [&](const char* name, auto& value, const char* type, const char* what) {
    verb.add_option(name, value, what)->type_name(type)->allow_extra_args(false);
  };
  verb.add_option("COMMAND", arguments.command,
                  "A program and its arguments, after --. The files that it writes are discarded "
                  "after each run");
  add("--seed", arguments.seed, "N", "Run once, and pass on the output and the exit status [1]");
  add("--replay", arguments.replay, "FILE", "The same for a reproducer; COMMAND may be left out");
  add("--seeds", arguments.hunt.seeds, "N|A..B", "Hunt for a failure among these seeds");
  add("--time", arguments.hunt.time, "D", "Hunt for so long; without --seeds, among fresh seeds");
  verb.add_flag("--suite", arguments.suite,
                "COMMAND runs tests of Go, Rust, pytest or GoogleTest: hunt in each of them, and "
                "rank those that fail. --time is for all, --seeds for each [20]. If the runner is "
                "not recognised, write --suite=go, cargo, rust, pytest or gtest");
  add("--shard", arguments.hunt.shard, "K/N", "Run the K-th of N parts of a suite's tests");
  add("--junit", arguments.hunt.reports.junit, "FILE",
      "Write a suite's results there for a build server");
  add("--workers", arguments.hunt.workers, "W", "Processes that run seeds [one for each core]");
  add_switch(verb, arguments.keep_going, {"--keep-going", "--fail-fast"},
             "Run all seeds, and count those that fail");
  add("--shrink-time", arguments.hunt.shrink_time, "D",
      "Shrink and explain a failure for about so long [30s]");
  add_switch(verb, arguments.no_shrink, {"--no-shrink", "--shrink"},
             "Show the failing seed as it is");
  add("--record", arguments.record, "FILE",
      "Write the reproducer there; for a suite, a folder [under TMPDIR]");
  add("--twice", arguments.hunt.twice, "PERMILLE", "Run that many seeds in a thousand twice [0]");
  add("--time-limit", arguments.time_limit, "D", "Virtual time of one run [15m]");
  add("--step-limit", arguments.step_limit, "D", "Processor time between two waits [2m]");
  add("--run-timeout", arguments.hunt.run_timeout, "D", "Processor time of a run in a hunt [1h]");
  add("--memory-limit,--run-memory", arguments.memory_limit, "SIZE",
      "Resident memory of one run [16g]");
  add("--output-limit", arguments.output_limit, "SIZE", "Output of one run [256m]");
  add("--stdin", arguments.input, "FILE",
      "The input of each run; - reads stdin to its end [stdin if it is a file, or else nothing]");
  add("--write-back", arguments.write_back, "PATH",
      "Keep what the shown run writes at or below PATH; may be given several times");
  add("--shared-path", arguments.shared_paths, "PATH",
      "Let all runs change the real files at or below PATH; may be given several times");
  verb.add_flag("--closed", arguments.closed,
                "Give the command fixed variables and the project at a fixed path, so that a seed "
                "is the same run on other machines");
  add("--set", arguments.settings, "FIELD=VALUE",
      "Change the scenario, as in options.supervision.max_stall_ms=10");
  arguments.hunt.coverage.add_to(verb);
  verb.add_flag("--strace", arguments.strace, "Print the system calls of the shown run");
  verb.add_flag("--quiet", arguments.quiet, "Print only the command's output");
  verb.add_flag("--json", arguments.json, "Print the result and the output as one JSON object");
}

}  // namespace

void add_exec(CLI::App& app, const Context& context, Command* chosen,
              const std::vector<std::string>& command) {
  auto arguments = std::make_shared<ExecArguments>();
  CLI::App& verb =
      add_verb(app, "exec", "Run any command with seeded schedules, to repeat a flaky test",
               "  seedbed exec --seed 7 -- date\n"
               "  seedbed exec --seeds 20 -- sh -c 'sleep 60 & wait'");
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
  words.erase(end, words.end());
  return command;
}

}  // namespace seedbed
