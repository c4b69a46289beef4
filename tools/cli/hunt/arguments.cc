#include "tools/cli/hunt/arguments.h"

#include <fmt/format.h>

#include <filesystem>
#include <system_error>
#include <thread>
#include <utility>

#include "sim/core/check.h"
#include "sim/explore/campaign/merge.h"
#include "sim/run/plan/clients_only.h"
#include "sim/run/plan/subject.h"
#include "tools/cli/common/program_files.h"
#include "tools/cli/common/verb.h"

namespace seedbed {
namespace {

constexpr std::string_view kNowhere = "none";

void make_folder_of(const std::string& path) {
  std::error_code error;
  std::filesystem::create_directories(std::filesystem::path(path).parent_path(), error);
  if (!error) return;
  throw ConfigError(
      fmt::format("{}: cannot be written: {}; --store none keeps nothing", path, error.message()));
}

}  // namespace

void add_switch(CLI::App& verb, bool& value, const SwitchNames& names, const char* what) {
  CLI::Option* const on = verb.add_flag(names.on, value, what);
  const std::string opposite = fmt::format("The default, and the opposite of {}", names.on);
  verb.add_flag(names.off, opposite)->excludes(on);
}

void add_output_options(CLI::App& verb, HuntArguments& arguments) {
  arguments.reports.add_to(verb);
  verb.add_option("--html", arguments.html, "Write a page that shows the results there")
      ->type_name("FILE");
  verb.add_option("--record,--reproducers", arguments.record,
                  fmt::format("Write a reproducer of each kind of finding into that folder\n"
                              "[with an explorer: {}]",
                              kDefaultRecordFolder))
      ->type_name("DIR");
  add_switch(verb, arguments.shrink, {"--shrink", "--no-shrink"},
             "Make each of them as small as it can be");
  verb.add_option("--shrink-time", arguments.shrink_time, "Shrink each for at most so long [1m]")
      ->type_name("D");
  verb.add_flag("--pages", arguments.pages, "Write the page of each beside it, as HTML");
}

void add_json_option(CLI::App& verb, HuntArguments& arguments) {
  verb.add_flag("--json", arguments.json, "One JSON object on stdout");
}

void add_hunt_options(CLI::App& verb, HuntArguments& arguments, const Context& context) {
  verb.add_option("SCENARIO", arguments.scenarios, "Paths, or names of `seedbed list scenarios`")
      ->required();
  verb.add_option("--seeds", arguments.seeds, "How many (1 to N), or which [200]")
      ->type_name("N|A..B");
  verb.add_option("--time", arguments.time,
                  "Begin no run later than that, as in 30s, 5m, 2h;\n"
                  "without --seeds: fresh seeds until then")
      ->type_name("D");
  verb.add_option("--explorer", arguments.explorer,
                  "Who chooses the runs: uniform, dense, pct, pos, branch,\n"
                  "crash-points, mutate, or auto for all of them [uniform]")
      ->type_name("NAME");
  verb.add_option("--shard", arguments.shard,
                  "Run the K-th of N parts of the seeds, counting from 1;\n"
                  "merge reports the stores of all parts as one hunt")
      ->type_name("K/N");
  verb.add_option("--workers", arguments.workers, "Processes that run seeds [one for each core]")
      ->type_name("W");
  arguments.selection.add_to(verb);
  arguments.selection.add_clients_only_to(verb);
  add_switch(verb, arguments.fail_fast, {"--fail-fast", "--keep-going"},
             "End with the first finding");
  verb.add_option("--gaps", arguments.gaps,
                  "fail: a hunt with a gap exits with 7; warn: it only reports\n"
                  "the gap [fail]")
      ->type_name("WHAT");
  verb.add_option("--twice", arguments.twice,
                  "Run that many seeds in a thousand twice and compare [10]")
      ->type_name("PERMILLE");
  verb.add_option("--run-timeout", arguments.run_timeout,
                  "A run that computes or sleeps for longer hangs, which is a\n"
                  "finding; waiting for a processor does not count\n"
                  "[60s; 10m for real servers]")
      ->type_name("D");
  verb.add_option("--run-memory,--memory-limit", arguments.run_memory,
                  "A run that holds more is ended, which is a finding [2g]")
      ->type_name("SIZE");
  verb.add_option("--store", arguments.store,
                  fmt::format("Keep results there, and do not run again what this\n"
                              "revision has run; none: keep nothing\n[{}]",
                              context.program.store.empty() ? kNowhere : context.program.store))
      ->type_name("FILE");
  add_output_options(verb, arguments);
  arguments.coverage.add_to(verb);
  verb.add_option("--detections", arguments.detections,
                  "With --mutant: in that many ranges of fresh seeds, how many\n"
                  "it takes until a check that names the mutant breaks;\n"
                  "--seeds bounds each range [4000], and so does --time, in\n"
                  "processor time")
      ->type_name("K");
  verb.add_flag("--sabotage", arguments.sabotage,
                "Plant general mistakes in the protocol, one after the other, and\n"
                "say which check notices each (seedbed list mutants sabotage)");
  verb.add_flag("--extremes", arguments.extremes,
                "Say for each message, disk operation and timer what the runs\n"
                "have seen at most, and what never; keeps no results");
  verb.add_flag("--crash-points", arguments.crash_points,
                "Instead of the scenario's doses: one run for each disk operation\n"
                "of each server, with a power cut there; --seeds is then [1]");
  add_json_option(verb, arguments);
}

Strategy explorer_of(const HuntArguments& arguments) {
  const std::string name = arguments.explorer.value_or("uniform");
  const std::optional<Strategy> explorer = strategy_named(name);
  if (!explorer) {
    throw ConfigError(fmt::format(
        "--explorer {}: expected uniform, dense, pct, pos, branch, crash-points, mutate or auto",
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
  if (explorer == Strategy::kUniform || !scenario.data.real_time()) return;
  throw ConfigError(
      fmt::format("--explorer {} needs runs that can be reproduced, and {} runs in real time",
                  to_string(explorer), scenario.name));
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
  parse_duration("--shrink-time", arguments.shrink_time);  // a mistake shows before the hunt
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
  std::string text = to_text(scenario);
  if (is_clients_only(scenario)) text += "# --clients-only\n";
  if (explorer != Strategy::kUniform) text += fmt::format("# --explorer {}\n", to_string(explorer));
  return {.scenario = scenario.name,
          .text = std::move(text),
          .mutant = scenario.mutant,
          .changes = selection.changes,
          .revision = code + program};
}

}  // namespace seedbed
