// seedbed hunt --crash-points: a power cut at each disk operation of each server.
#include "sim/explore/crash_points.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <set>

#include "sim/core/check.h"
#include "sim/explore/expectation.h"
#include "sim/report/text.h"
#include "sim/run/gaps/gaps.h"
#include "sim/run/simulation.h"
#include "tools/cli/common/interrupt.h"
#include "tools/cli/common/json.h"
#include "tools/cli/common/progress.h"
#include "tools/cli/coverage/code_coverage.h"
#include "tools/cli/hunt/arguments.h"
#include "tools/cli/hunt/record.h"

namespace seedbed {
namespace {

// All runs that have ended with one verdict by one check.
struct CrashEnding {
  uint64_t runs = 0;
  bool is_unexpected = false;
  std::string place;  // of the first
  Reproducer first;
};

struct CrashHunt {
  Selection selection;
  SeedRange seeds;
  CampaignResult counts;  // of the points; `planned` grows with each seed
  Tally gap_signs;
  bool gaps_are_warnings = false;
  std::string obstacle;  // to a snapshot
  std::map<std::string, uint64_t> points_by_node;
  std::set<uint64_t> stacks;                                           // of the planned points
  std::set<uint64_t> struck_stacks;                                    // of those that were tried
  std::map<std::pair<std::string, std::string>, CrashEnding> endings;  // by verdict and check
};

void refuse_beside_crash_points(const HuntArguments& arguments) {
  const std::string_view report = arguments.reports.first_given();
  for (const auto& [name, given] : {std::pair<std::string_view, bool>{"--time", !!arguments.time},
                                    {"--workers", arguments.workers.value_or("1") != "1"},
                                    {report, !report.empty()},
                                    {"--twice", arguments.twice.value_or("0") != "0"},
                                    {"--store", arguments.store.value_or("none") != "none"},
                                    {"--run-timeout", !!arguments.run_timeout},
                                    {"--run-memory", !!arguments.run_memory},
                                    {"--extremes", arguments.extremes},
                                    {"--sabotage", arguments.sabotage},
                                    {"--detections", !!arguments.detections},
                                    {"a second scenario", arguments.scenarios.size() > 1}}) {
    if (given) throw ConfigError(fmt::format("--crash-points and {} do not go together", name));
  }
}

std::string describe_point(const CrashPoint& point, const std::string& node) {
  if (point.trigger.by_time()) return fmt::format("a crash of {} after its last operation", node);
  return fmt::format("a crash of {} at its disk operation {}, on {}", node, point.trigger.nth,
                     point.path);
}

// A crash need not show the weakness that the scenario expects, so a pass is always fine.
bool is_surprising(const Scenario& scenario, const RunResult& result) {
  return result.verdict != Verdict::kPass && !is_expected(scenario, result.verdict);
}

// Returns the ending if this is its first run.
CrashEnding* count_ending(CrashHunt& hunt, const Scenario& calm, const RunResult& result) {
  CrashEnding& ending = hunt.endings[{std::string(to_string(result.verdict)), result.reason_check}];
  ending.is_unexpected = is_surprising(calm, result);
  hunt.counts.unexpected += ending.is_unexpected;
  hunt.counts.inconclusive += ending.is_unexpected && result.verdict == Verdict::kInconclusive;
  return ending.runs++ == 0 ? &ending : nullptr;
}

void try_crash_points(CrashHunt& hunt, const HuntArguments& arguments, const Context& context) {
  const auto begin = std::chrono::steady_clock::now();
  const auto goes_on = [&] {
    return !interrupted() && !(arguments.fail_fast && hunt.counts.unexpected > 0);
  };
  const std::string& revision = context.program.revision;
  Runner runner;
  Progress progress(context.terminal);
  for (uint64_t index = 0; index < hunt.seeds.count && goes_on(); ++index) {
    const uint64_t seed = hunt.seeds.first + index;
    const Scenario calm = without_doses(hunt.selection.scenario, seed);
    const std::vector<std::string> names = node_names(calm);
    const CrashPoints found = find_crash_points(runner, calm, seed);
    if (is_surprising(calm, found.calm)) {
      if (CrashEnding* const ending = count_ending(hunt, calm, found.calm)) {
        ending->place = fmt::format("seed {}, without any crash", seed);
        ending->first = record(runner, calm, seed, revision);
      }
      continue;
    }
    hunt.counts.planned += found.points.size();
    for (const CrashPoint& point : found.points) {
      if (point.caller.stack != 0) hunt.stacks.insert(point.caller.stack);
    }
    CrashRuns runs(runner, calm, found);
    for (auto point = found.points.begin(); point != found.points.end() && goes_on(); ++point) {
      const std::string& node = names.at(number(point->node));
      const RunResult result = runs.run(*point);
      if (hunt.obstacle.empty()) hunt.obstacle = runs.obstacle();
      if (CrashEnding* const ending = count_ending(hunt, calm, result)) {
        ending->place = fmt::format("seed {}, {}", seed, describe_point(*point, node));
        ending->first = {.scenario = calm, .seed = seed, .script = runner.script()};
        note_result(ending->first, result, revision);
      }
      for (const auto& [sign, count] : result.gap_signs) add_to(hunt.gap_signs, sign, count);
      ++hunt.counts.runs;
      ++hunt.points_by_node[node];
      if (point->caller.stack != 0) hunt.struck_stacks.insert(point->caller.stack);
      hunt.counts.elapsed = std::chrono::steady_clock::now() - begin;
      progress.show(hunt.counts, std::nullopt);
    }
  }
  hunt.counts.interrupted = interrupted();
  if (hunt.counts.interrupted || hunt.counts.unexpected > 0) return;
  // The crashes are this hunt's own, so the scenario's faults need not fire.
  for (const Gap& gap : gaps_in(hunt.selection.scenario.data,
                                {.signs = hunt.gap_signs, .faults = {}, .runs = hunt.counts.runs}))
    hunt.counts.add_gap(gap);
}

int exit_code_of_crashes(const CrashHunt& hunt) {
  const CampaignResult& counts = hunt.counts;
  if (counts.interrupted) return kExitInterrupted;
  if (counts.unexpected > counts.inconclusive) return kExitFinding;
  if (!counts.missing.empty() && !hunt.gaps_are_warnings) return kExitIncomplete;
  return counts.unexpected > 0 || counts.runs == 0 ? kExitInconclusive : kExitExpected;
}

std::string crash_hunt_text(const CrashHunt& hunt, bool is_recorded, const Context& context) {
  const int code = exit_code_of_crashes(hunt);
  const std::string headline = code == kExitExpected      ? "PASS"
                               : code == kExitFinding     ? "FAIL"
                               : code == kExitInterrupted ? "INTERRUPTED"
                               : code == kExitIncomplete  ? "INCOMPLETE"
                                                          : "INCONCLUSIVE";
  const uint64_t last_seed = hunt.seeds.first + hunt.seeds.count - 1;
  Page page;
  page.line(fmt::format(
      "{}  {}  tried {} of {}, {}",
      context.terminal.paint(code == kExitExpected ? Colour::kGreen : Colour::kRed, headline),
      hunt.selection.scenario.name, count_text(hunt.counts.runs),
      count_text(hunt.counts.planned, "crash point"),
      hunt.seeds.count == 1 ? fmt::format("seed {}", last_seed)
                            : fmt::format("seeds {}..{}", hunt.seeds.first, last_seed)));
  page.blank();
  if (hunt.endings.empty() && !hunt.counts.interrupted)
    page.paragraph(2,
                   "No server that may crash used its disk between the set-up and faults.end_ms.");
  for (const auto& [key, ending] : hunt.endings) {
    const auto& [verdict, check] = key;
    page.line(fmt::format("  {}{}: {}", verdict, check.empty() ? "" : " of " + plain(check),
                          count_text(ending.runs, "run")));
    if (verdict == to_string(Verdict::kPass)) continue;
    page.hanging("    first at ", plain(ending.place));
    page.paragraph(4, plain(ending.first.message));
  }
  if (!hunt.stacks.empty()) {
    page.line(fmt::format("  struck {} of {}", count_text(hunt.struck_stacks.size()),
                          count_text(hunt.stacks.size(), "distinct call stack")));
  }
  if (!hunt.obstacle.empty()) page.paragraph(2, "some runs had no snapshot: " + hunt.obstacle);
  for (const std::string& gap : hunt.counts.missing) page.item("missing", gap);
  if (hunt.counts.unexpected > 0 && !is_recorded) {
    page.blank();
    page.paragraph(2, "Add --record DIR for a reproducer of each, which `replay` explains.");
  }
  return page.take();
}

Json crash_hunt_json(const CrashHunt& hunt, const Context& context) {
  Json endings = Json::array();
  for (const auto& [key, ending] : hunt.endings) {
    endings.push_back({{"verdict", key.first},
                       {"check", key.second},
                       {"runs", ending.runs},
                       {"expected", !ending.is_unexpected},
                       {"first", ending.place},
                       {"message", ending.first.message}});
  }
  return {{"scenario", hunt.selection.scenario.name},
          {"revision", context.program.revision},
          {"first_seed", hunt.seeds.first},
          {"seeds", hunt.seeds.count},
          {"crash_points", hunt.counts.planned},
          {"tried", hunt.counts.runs},
          {"tried_by_node", hunt.points_by_node},
          {"call_stacks", hunt.stacks.size()},
          {"call_stacks_struck", hunt.struck_stacks.size()},
          {"unexpected", hunt.counts.unexpected},
          {"endings", std::move(endings)},
          {"missing", hunt.counts.missing},
          {"gap_details", to_json(hunt.counts.gaps)},
          {"interrupted", hunt.counts.interrupted}};
}

}  // namespace

int hunt_crash_points(const HuntArguments& arguments, const Context& context) {
  refuse_beside_crash_points(arguments);
  const InterruptGuard guard;
  CrashHunt hunt{.selection = select(context, arguments.selection, arguments.scenarios.front()),
                 .seeds = parse_seeds(arguments.seeds.value_or("1")),
                 .gaps_are_warnings = arguments.gaps == "warn"};
  if (hunt.seeds.count == 0)
    throw ConfigError(fmt::format("--seeds {}: an empty range", *arguments.seeds));
  if (hunt.selection.scenario.data.real_time())
    throw ConfigError("--crash-points needs runs that repeat, which those in real time do not");
  CodeCoverage coverage(arguments.coverage, {hunt.selection.scenario});
  if (arguments.record) make_record_folder(*arguments.record);
  coverage.start();
  try_crash_points(hunt, arguments, context);
  coverage.finish();
  if (arguments.json) {
    Json json = crash_hunt_json(hunt, context);
    coverage.add_to(json);
    fmt::print("{}", dump(json));
  } else {
    fmt::print("{}{}", crash_hunt_text(hunt, !!arguments.record, context), coverage.text());
  }
  Cycle cycle(context);
  for (const auto& [key, ending] : hunt.endings) {
    if (arguments.record && ending.is_unexpected && !interrupted())
      keep_reproducer(cycle, ending.first, hunt.selection, arguments, context);
  }
  coverage.write_lcov();
  return exit_code_of_crashes(hunt);
}

}  // namespace seedbed
