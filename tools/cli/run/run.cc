// seedbed run: one run, by seed.
#include <fmt/format.h>

#include <chrono>
#include <memory>
#include <optional>
#include <utility>

#include "sim/core/arena/from_outside.h"
#include "sim/driver/files/output_file.h"
#include "sim/explore/expectation.h"
#include "sim/explore/record.h"
#include "sim/explore/reproducer/replay/byte_comparison.h"
#include "sim/report/event_log.h"
#include "sim/report/waits.h"
#include "sim/run/gaps/futile_faults.h"
#include "sim/run/plan/subject.h"
#include "sim/run/roles/program_roles.h"
#include "tools/cli/common/arguments.h"
#include "tools/cli/common/context.h"
#include "tools/cli/common/crash.h"
#include "tools/cli/common/json.h"
#include "tools/cli/common/page_file.h"
#include "tools/cli/common/partial_program.h"
#include "tools/cli/common/progress.h"
#include "tools/cli/common/reproducers.h"
#include "tools/cli/common/scenario_origin.h"
#include "tools/cli/common/selection.h"
#include "tools/cli/common/text.h"
#include "tools/cli/common/trace_file.h"
#include "tools/cli/common/verb.h"
#include "tools/cli/real/run_real.h"
#include "tools/cli/run/compared_bytes.h"
#include "tools/cli/run/observer_options.h"
#include "tools/cli/run/small_run.h"

namespace seedbed {
namespace {

struct RunArguments {
  std::string scenario;
  std::optional<std::string> seed;
  std::optional<std::string> trace;
  std::optional<std::string> record;
  std::optional<std::string> html;
  std::optional<std::string> keep_files;
  std::optional<std::string> strace;
  bool twice = false;
  bool once = false;
  bool details = false;
  bool json = false;
  SelectionArguments selection;
  RealRunArguments real;
};

struct Executed {
  Scenario scenario;  // resolved
  RunResult result;
  std::string difference;  // how the second run differed; empty if identical or not repeated
  ByteComparison bytes;
  bool repeated = false;
  std::chrono::nanoseconds wall{};           // of the first run
  std::string trace;                         // of the first run, if a page is wanted
  std::optional<Reproducer> recording = {};  // of the second run
};

// A run that ends as expected within this many events is always repeated: repeating it is cheap,
// and a nondeterministic run proves nothing.
constexpr uint64_t kFewEvents = 50'000;

// The guard does not cover external programs, so only a second run shows that they are repeatable.
bool is_worth_repeating(const Scenario& scenario, const RunResult& result) {
  if (scenario.data.real_time() || result.run_end == RunEnd::kStopped) return false;
  if (subject_of(scenario).is_users_code) return result.reason_check != kCheckerRuns;
  return judge(scenario, result).as_expected() && result.events <= kFewEvents;
}

Executed execute(const RunArguments& arguments, const Selection& selection, uint64_t seed,
                 const Context& context, EventLog& log, OutputFile* trace, PageFile& page) {
  CrashReport report =
      report_crash(selection.scenario, seed, selection.reproduce(seed), context, arguments.json);
  Runner runner;
  FromOutside watcher(log);
  RunOptions options;
  if (!arguments.json) options.watchers.push_back(&watcher);
  Executed executed{.scenario = resolve(selection.scenario, seed)};
  ObserverOptions observers({arguments.strace, arguments.keep_files, page.stderr_tap()},
                            executed.scenario);
  RunProgress progress(context.terminal);
  const Scenario watched = observers.watching(progress.watching(selection.scenario, "the run"));
  const auto begin = std::chrono::steady_clock::now();
  if (trace == nullptr && !arguments.html) {
    executed.result = runner.run(watched, seed, options);
  } else {
    const auto write = [&](std::string_view bytes) {
      if (trace != nullptr) trace->write(bytes);
      if (arguments.html) executed.trace += bytes;
    };
    executed.result =
        record_run(runner, watched, seed, provenance(context), write, std::move(options));
  }
  executed.wall = std::chrono::steady_clock::now() - begin;
  progress.clear();
  if (arguments.json && has_crashed(executed.result)) {
    fmt::print(stderr, "{}: error: the code under test {}: {}\n", context.program.name,
               executed.result.run_end == RunEnd::kHung ? "hangs" : "crashed",
               executed.result.reason);
  }
  warn_of_futile_faults(executed.result, selection.scenario);
  observers.finish();
  executed.repeated = arguments.twice ||
                      (!arguments.once && is_worth_repeating(executed.scenario, executed.result));
  // JSON needs the events only to say what the servers wait for.
  if (arguments.json && lacks_progress(executed.result) && !executed.scenario.data.real_time()) {
    report.mute();
    runner.run(selection.scenario, seed, {.watchers = {&watcher}});
  }
  if (executed.repeated) {
    report.mute();
    const SecondRun second = compare_with_second_run(
        runner, progress.watching(selection.scenario, "the second run, which --once leaves out"),
        executed.result, arguments.record ? std::optional(context.program.revision) : std::nullopt);
    executed.recording = second.recording;
    if (executed.recording) executed.recording->scenario.inputs = selection.scenario.inputs;
    executed.difference = second.difference;
    executed.bytes = second.bytes;
  }
  return executed;
}

bool tells_of_second_run(const RunArguments& arguments, const Scenario& scenario,
                         const Executed& executed) {
  const bool of_program = executed.repeated && subject_of(scenario).is_users_code;
  return arguments.twice || of_program || !executed.difference.empty();
}

// Lines after the first of `difference` give its causes.
void print_difference(const std::string& difference) {
  fmt::print("NONDETERMINISM: {}{}\n", difference, difference.ends_with('\n') ? "" : "\n");
}

std::string remark_on_second_run(const Executed& executed, bool details) {
  return fmt::format("  run twice   the same{}\n{}",
                     executed.bytes.difference.empty() ? "" : " events",
                     ComparedBytes{executed.scenario, executed.bytes}.text(details));
}

std::string json_text(const RunArguments& arguments, const Selection& selection,
                      const Executed& executed, const EventLog& log, const Context& context) {
  const RunResult& result = executed.result;
  Json json = result_json(result, context.program.revision);
  json["faults"] = to_json(result.faults);
  json["warnings"] = result.warnings;
  json["gap_details"] = to_json(result.gaps);
  json["unreached"] = judge(executed.scenario, result).unreached;
  add_waits(json, report_input(executed.scenario, result, {.events = log.events()}, context));
  json["wall_ns"] = executed.wall.count();
  if (tells_of_second_run(arguments, selection.scenario, executed)) {
    json["nondeterminism"] = executed.difference;
    ComparedBytes{executed.scenario, executed.bytes}.add_to(json);
  }
  json["reproduce"] = selection.reproduce(result.seed);
  if (arguments.trace) json["trace"] = *arguments.trace;
  if (arguments.record) json["recorded"] = *arguments.record;
  if (arguments.html) json["page"] = *arguments.html;
  return dump(json);
}

// Repeats the run and records every choice.
Reproducer make_reproducer(const Selection& selection, uint64_t seed, const RunResult& result,
                           const Context& context) {
  Runner runner;
  RunResult recorded;
  Reproducer reproducer =
      record(runner, selection.scenario, seed, context.program.revision, &recorded);
  if (recorded.trace_hash != result.trace_hash) {
    throw OutputError("the run was not the same when it was recorded: it is nondeterministic");
  }
  return reproducer;
}

// The command that repeats the run from the directory in which the user invoked the program.
std::string as_called(const Context& context, const Selection& selection, uint64_t seed) {
  if (context.called.empty()) return selection.reproduce(seed);
  return fmt::format("{} run {} --seed {}", context.called, selection.arguments, seed_text(seed));
}

// Returns the path that it has used.
std::string keep_run(const std::string& wanted, const Selection& selection, uint64_t seed,
                     const Executed& executed, const Context& context) {
  Reproducer kept = executed.recording ? *executed.recording
                                       : make_reproducer(selection, seed, executed.result, context);
  kept.origin = origin_of(selection);
  std::string path = place_for_reproducer(wanted, kept);
  write_reproducer(path, kept);
  return path;
}

// A file that could not be written is removed from `arguments`, so that no report names it.
int run_once(RunArguments arguments, const Context& context) {
  if (arguments.real.wanted) require_optional_parts();  // select() may print warnings
  const Selection selection = select(context, arguments.selection, arguments.scenario);
  const uint64_t seed = arguments.seed ? parse_seed(*arguments.seed) : fresh_seed();
  if (arguments.real.wanted && arguments.html) {
    throw ConfigError("--html: shows a simulated run, and does not go with --real");
  }
  if (arguments.real.wanted)
    return run_real(arguments.real, selection, seed, arguments.json, context);
  if (arguments.record && selection.scenario.data.real_time()) {
    throw ConfigError(
        "--record: a run in real time cannot be reproduced; --trace keeps its events");
  }
  const InterruptReport interrupt(fmt::format("{}: interrupted; the same run again: {}\n",
                                              context.program.name, selection.reproduce(seed)));
  if (arguments.record) require_replaceable(*arguments.record, OutputKind::kReproducer);
  std::unique_ptr<OutputFile> trace;
  if (arguments.trace) trace = std::make_unique<OutputFile>(*arguments.trace, OutputKind::kTrace);
  PageFile page(arguments.html, arguments.json);
  EventLog log(*selection.scenario.protocol);
  const Executed executed = execute(arguments, selection, seed, context, log, trace.get(), page);
  const RunResult& result = executed.result;
  OutputAttempts outputs;
  const auto write = [&](std::optional<std::string>& path, const std::function<void()>& body) {
    if (path && !outputs.attempt(body)) path.reset();
  };
  const auto write_page = [&] {
    write(arguments.html, [&] {
      page.write(executed.scenario, result, executed.trace, context,
                 {.reproduce = selection.reproduce(seed)});
    });
  };
  write(arguments.trace, [&] { trace->commit(); });
  write(arguments.record, [&] {
    arguments.record = keep_run(*arguments.record, selection, seed, executed, context);
  });
  if (arguments.json) write_page();
  auto small = arguments.json ? nullptr : small_run_of(selection.scenario, result, context);
  if (small != nullptr && !small->is_small()) small.reset();
  const bool reproducible = executed.difference.empty() && !selection.scenario.data.real_time();
  if (!executed.difference.empty() && !arguments.json) print_difference(executed.difference);
  // A repetition that nobody has asked for is no news, unless its bytes differ.
  const bool is_news = arguments.twice || arguments.details || !executed.bytes.difference.empty();
  const bool says_so = is_news && executed.difference.empty() &&
                       tells_of_second_run(arguments, selection.scenario, executed);
  fmt::print(
      "{}",
      arguments.json
          ? json_text(arguments, selection, executed, log, context)
          : result_text(executed.scenario, result,
                        {.events = log.events(),
                         .reproduce = as_called(context, selection, seed),
                         .trace_path = arguments.trace ? shell_word(*arguments.trace) : "",
                         .arguments = selection.arguments,
                         .wall = executed.wall,
                         .record_path = arguments.record ? shell_word(*arguments.record) : "",
                         .small = small ? &small->input() : nullptr,
                         .reproducible = reproducible,
                         .details = arguments.details,
                         .remarks = says_so ? remark_on_second_run(
                                                  executed, arguments.details || arguments.twice)
                                            : ""},
                        context));
  if (!arguments.json) write_page();
  outputs.finish();
  if (!executed.difference.empty()) return kExitNondeterminism;
  return exit_code(judge(executed.scenario, result));
}

}  // namespace

void add_run(CLI::App& app, const Context& context, Command* chosen) {
  auto arguments = std::make_shared<RunArguments>();
  CLI::App& verb =
      add_verb(app, "run",
               "Run a scenario once, and report whether it passed\n"
               "A scenario names the system, its workload and the faults to inject. The seed "
               "decides every random choice, so the same seed repeats the run.",
               if_runs_programs(context,
                                "  seedbed run compose.yaml --seed 7 --html run.html\n"
                                "  seedbed run maelstrom/echo --command ./echo.py\n") +
                   "  seedbed run raft/partitions\n"
                   "  seedbed run raft/partitions --seed 42 --details --trace run.trace\n"
                   "  seedbed run raft/partitions --set faults.end_ms=5000 --json\n"
                   "  seedbed run raft/calm --real");
  verb.add_option("SCENARIO", arguments->scenario,
                  "A scenario file, a Compose file, or a name from `seedbed list scenarios`")
      ->required();
  start_group(verb, "Seed");
  verb.add_option("--seed", arguments->seed, "The seed, in decimal or as 0x... [a random one]")
      ->type_name("N");
  verb.add_flag("--twice", arguments->twice, "Run the seed twice, and report the first difference");
  verb.add_flag("--once", arguments->once,
                "Do not repeat the run. A program otherwise runs twice, to show that it repeats")
      ->excludes("--twice");
  start_group(verb, "Scenario");
  arguments->selection.add_to(verb);
  arguments->selection.add_clients_only_to(verb);
  start_group(verb, "Output");
  add_details_flag(verb, arguments->details);
  verb.add_flag("--json", arguments->json, "Print the result as one JSON object");
  verb.add_option("--html", arguments->html, "Write an interactive HTML page of the run to FILE")
      ->type_name("FILE");
  verb.add_option("--record", arguments->record,
                  "Write a reproducer to FILE, for replay, shrink and explain")
      ->type_name("FILE");
  verb.add_option("--trace", arguments->trace,
                  "Write every event to FILE, for show, replay, check and diff")
      ->type_name("FILE");
  verb.add_option("--strace", arguments->strace,
                  "Print the system calls of this node's programs to stderr")
      ->type_name("NODE");
  verb.add_option("--keep-files", arguments->keep_files,
                  "Copy the files that each node's programs wrote to DIR")
      ->type_name("DIR");
  start_group(verb, "Without the simulator");
  arguments->real.add_to(verb);
  verb.callback([=, &context] {
    arguments->real.details = arguments->details;
    *chosen = [=, &context] { return run_once(*arguments, context); };
  });
}

}  // namespace seedbed
