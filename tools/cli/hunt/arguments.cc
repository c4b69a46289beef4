#include "tools/cli/hunt/arguments.h"

#include <fmt/format.h>

#include <filesystem>
#include <system_error>
#include <thread>
#include <utility>

#include "sim/core/check.h"
#include "sim/driver/files/output_file.h"
#include "sim/driver/load/program_files.h"
#include "sim/explore/campaign/merge.h"
#include "sim/explore/explorers/function_trials.h"
#include "sim/os/secrets/gate.h"
#include "sim/run/plan/clients_only.h"
#include "sim/run/plan/subject.h"
#include "tools/cli/common/verb.h"

namespace seedbed {
namespace {

constexpr std::string_view kNowhere = "none";

void make_folder_of(const std::string& path) {
  std::error_code error;
  std::filesystem::create_directories(std::filesystem::path(path).parent_path(), error);
  if (!error) return;
  refuse_output(
      fmt::format("{}: cannot be written: {}; --store none keeps nothing", path, error.message()),
      error.value());
}

void add_special_hunts(CLI::App& verb, HuntArguments& arguments) {
  start_group(verb, "Special hunts");
  verb.add_flag("--crash-points", arguments.crash_points,
                "Instead of injecting random faults, make one run for each disk operation of each "
                "server, and cut the power at that operation. --seeds then defaults to 1");
  verb.add_option(
          "--detections", arguments.detections,
          "With --mutant: hunt K times, and report how many runs it takes until the planted bug's "
          "own check fails. --seeds [4000] and --time, as processor time, limit each hunt")
      ->type_name("K");
  verb.add_flag("--sabotage", arguments.sabotage,
                "Plant generic bugs in the protocol, one at a time, and report which check detects "
                "each (seedbed list mutants sabotage)");
  verb.add_flag("--extremes", arguments.extremes,
                "Report the most extreme conditions that each kind of message, disk operation and "
                "timer met, and those that it never met. Uses no store");
}

}  // namespace

void add_switch(CLI::App& verb, bool& value, const SwitchNames& names, const char* what) {
  CLI::Option* const on = verb.add_flag(names.on, value, what);
  const std::string opposite = fmt::format("The opposite of {}, and the default", names.on);
  verb.add_flag(names.off, opposite)->excludes(on);
}

void add_output_options(CLI::App& verb, HuntArguments& arguments) {
  start_group(verb, "Reproducers");
  verb.add_option("--record,--reproducers", arguments.record,
                  fmt::format("Write a reproducer, a file that repeats the run, for each kind of "
                              "finding to DIR [{}, for a finding that its seed alone does not "
                              "repeat, and for the one whose report is shrunk]",
                              kDefaultRecordFolder))
      ->type_name("DIR");
  add_switch(verb, arguments.shrink, {"--shrink", "--no-shrink"},
             "Remove from each reproducer what its failure does not need");
  verb.add_option("--shrink-time", arguments.shrink_time,
                  "The time limit for shrinking each reproducer [1m of processor time]")
      ->type_name("D");
  verb.add_flag("--pages", arguments.pages, "Write an HTML page of the run beside each reproducer");
  start_group(verb, "Output");
  verb.add_flag("--details", arguments.details,
                "Also show each finding's command and drawn settings, the probes, and the speed");
  add_json_option(verb, arguments);
  verb.add_option("--html", arguments.html, "Write an HTML page of the results to FILE")
      ->type_name("FILE");
  arguments.reports.add_to(verb);
}

void add_json_option(CLI::App& verb, HuntArguments& arguments) {
  verb.add_flag("--json", arguments.json, "Print the result as one JSON object");
}

void add_hunt_options(CLI::App& verb, HuntArguments& arguments, const Context& context) {
  verb.add_option("SCENARIO", arguments.scenarios,
                  "Scenario files, Compose files, or names from `seedbed list scenarios`")
      ->required();
  start_group(verb, "Search");
  verb.add_option("--seeds", arguments.seeds, "Run the seeds 1 to N, or A to B [200]")
      ->type_name("N|A..B");
  verb.add_option("--time", arguments.time,
                  "Start no new run after this much real time, such as 30s, 5m or 2h. Without "
                  "--seeds, run new seeds until then")
      ->type_name("D");
  verb.add_option("--explorer", arguments.explorer,
                  "How to choose the runs. uniform runs independent seeds. auto mixes such seeds "
                  "with runs that are guided towards rare failures. The single strategies are "
                  "dense, pct, crash-points, mutate and functions [uniform]")
      ->type_name("NAME");
  add_switch(verb, arguments.fail_fast, {"--fail-fast", "--keep-going"},
             "Stop at the first finding");
  verb.add_option("--gaps", arguments.gaps,
                  "What a gap does: fail (exit with 7) or warn (only report it) [fail]")
      ->type_name("WHAT");
  verb.add_option("--twice", arguments.twice,
                  "Run this many of every 1000 seeds twice, to detect nondeterminism [10]")
      ->type_name("PERMILLE");
  start_group(verb, "Scenario");
  arguments.selection.add_to(verb);
  arguments.selection.add_clients_only_to(verb);
  add_output_options(verb, arguments);
  verb.add_option(
          "--store", arguments.store,
          fmt::format("Save the results in this SQLite file, and skip the seeds that it already "
                      "has for the same code and scenario; 'none' saves nothing [{}]",
                      context.program.store.empty() ? kNowhere : context.program.store))
      ->type_name("FILE");
  start_group(verb, "Workers and limits");
  verb.add_option("--workers", arguments.workers,
                  "Run seeds in W processes at once [one for each core]")
      ->type_name("W");
  verb.add_option("--shard", arguments.shard,
                  "Run only part K of N of the seeds, counting from 1. `merge` combines the stores "
                  "of all parts")
      ->type_name("K/N");
  verb.add_option("--run-timeout", arguments.run_timeout,
                  "Report a run as hanging if it takes longer than this. Time spent waiting for a "
                  "processor does not count [60s; 10m for real servers]")
      ->type_name("D");
  verb.add_option("--run-memory,--memory-limit", arguments.run_memory,
                  "Stop and report a run that uses more memory than this [2g]")
      ->type_name("SIZE");
  start_group(verb, "Code coverage");
  arguments.coverage.add_to(verb);
  add_special_hunts(verb, arguments);
}

Strategy explorer_of(const HuntArguments& arguments) {
  const std::string name = arguments.explorer.value_or("uniform");
  const std::optional<Strategy> explorer = strategy_named(name);
  if (!explorer || !can_be_chosen(*explorer)) {
    throw ConfigError(fmt::format(
        "--explorer {}: expected uniform, dense, pct, crash-points, mutate, functions or auto",
        name));
  }
  if (*explorer == Strategy::kUniform) return *explorer;
  for (const auto& [other, given] :
       {std::pair<std::string_view, bool>{"--extremes", arguments.extremes},
        {"--sabotage", arguments.sabotage},
        {"--crash-points", arguments.crash_points}}) {
    if (given)
      throw ConfigError(fmt::format("--explorer {} and {} do not go together", name, other));
  }
  return *explorer;
}

void require_explorable(const Scenario& scenario, Strategy explorer) {
  if (explorer == Strategy::kFunctions && !has_function_trials(scenario)) {
    throw ConfigError(fmt::format(
        "--explorer functions needs real servers, a dose of pause, kill, crash or power_loss, and "
        "no `in_functions: false`; {} lacks one of these",
        scenario.name));
  }
  if (explorer == Strategy::kUniform || !scenario.data.real_time()) return;
  throw ConfigError(
      fmt::format("--explorer {} needs runs that can be reproduced, and {} runs in real time",
                  to_string(explorer), scenario.name));
}

ShrinkTime shrink_time_of(const std::optional<std::string>& stated,
                          std::chrono::milliseconds usual) {
  return {stated ? parse_duration("--shrink-time", *stated) : usual, stated.has_value()};
}

CampaignOptions campaign_options(const HuntArguments& arguments) {
  CampaignOptions options;
  options.explorer = explorer_of(arguments);
  options.workers = std::max(1u, std::thread::hardware_concurrency());
  if (arguments.workers) {
    options.workers = static_cast<uint32_t>(parse_count("--workers", *arguments.workers, 1, 1000));
  }
  if (arguments.time) options.time = parse_duration("--time", *arguments.time);
  if (arguments.run_timeout) {
    options.run_timeout = parse_duration("--run-timeout", *arguments.run_timeout);
  }
  if (arguments.run_memory)
    options.run_memory = parse_memory("--run-memory", *arguments.run_memory);
  if (arguments.twice) {
    options.twice_permille =
        static_cast<uint32_t>(parse_count("--twice", *arguments.twice, 0, 1000));
  }
  shrink_time_of(arguments.shrink_time);  // a mistake shows before the hunt
  options.fail_fast = arguments.fail_fast;
  options.extremes = arguments.extremes;
  return options;
}

std::unique_ptr<Store> open_store(const HuntArguments& arguments, const Context& context) {
  if (arguments.extremes) {  // extremes cover all runs, so stored seeds must not be skipped
    if (arguments.store.value_or(std::string(kNowhere)) == kNowhere) return nullptr;
    throw ConfigError("--extremes and --store do not go together: it keeps nothing");
  }
  const std::string path = arguments.store.value_or(context.program.store);
  if (path.empty() || path == kNowhere) return nullptr;
  if (!arguments.store) make_folder_of(path);
  return std::make_unique<Store>(path);
}

StoreKey store_key(const Selection& selection, const std::string& code, Strategy explorer) {
  const Scenario& scenario = selection.scenario;
  std::string program;
  if (subject_of(scenario).is_users_code) {
    // A program whose files are unknown counts as a new one in each hunt.
    const std::optional<std::string> hash = hash_of_program(scenario);
    program = hash ? "+" + *hash : fmt::format("{}{:x}", kUnknownProgram, fresh_seed());
    program += fmt::format("{}{}", kProgramEnvironment, digest_of_environment(scenario));
  }
  // These comments keep the results apart from those of a uniform hunt with all checks.
  std::string text = concealed_fields(to_text(scenario));
  if (is_clients_only(scenario)) text += "# --clients-only\n";
  if (explorer != Strategy::kUniform) text += fmt::format("# --explorer {}\n", to_string(explorer));
  return {.scenario = scenario.name,
          .text = std::move(text),
          .mutant = scenario.mutant,
          .changes = selection.changes,
          .revision = code + program};
}

}  // namespace seedbed
