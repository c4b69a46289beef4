#include "sim/driver/flaky/suite/jobs.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <utility>

#include "sim/core/hash.h"
#include "sim/core/join.h"
#include "sim/driver/cycle.h"
#include "sim/driver/flaky/search.h"
#include "sim/driver/flaky/suite/rebuild.h"
#include "sim/driver/flaky/test_scenario.h"
#include "sim/driver/flaky/worker_json.h"
#include "sim/driver/outcome.h"
#include "sim/explore/twice.h"
#include "sim/os/secrets/secrets.h"
#include "sim/programs/runners/command_words.h"
#include "sim/run/branch/seed_runner.h"
#include "sim/run/roles/exec_names.h"

namespace seedbed {
namespace {

constexpr size_t kStallsOfReport = 3;

bool has_reached(const RunResult& result, std::string_view probe) {
  return std::ranges::any_of(result.probes,
                             [&](const auto& one) { return one.first == probe && one.second > 0; });
}

SeedReport::Kind kind_of_run(const RunResult& result) {
  if (result.verdict == Verdict::kPass) return SeedReport::Kind::kPass;
  if (has_reached(result, exec_names::kSkippedProbe)) return SeedReport::Kind::kSkip;
  // The limit on virtual time is the exception: only some schedules may reach it.
  const bool is_limit = result.reason_check == exec_names::kWithinLimits &&
                        result.diagnosis.cause != Cause::kTimeLimit;
  return classify(result.verdict) == SearchOutcome::kFinding && !is_limit
             ? SeedReport::Kind::kFailure
             : SeedReport::Kind::kGap;
}

}  // namespace

SeedReport report_of_run(const RunResult& result) {
  return {kind_of_run(result), result.reason,
          failure_name_of(result.reason_check, result.diagnosis),
          has_reached(result, exec_names::kSequentialProbe),
          result.diagnosis.cause == Cause::kTimeLimit};
}

std::string to_message(const SeedReport& report) {
  return to_message(WorkerJson{report.kind, report.message, report.identity, report.is_sequential,
                               report.is_limit});
}

SeedReport parse_seed_report(const std::string& text) {
  const WorkerJson fields = WorkerJson::parse(text);
  return {fields.at(0).get<SeedReport::Kind>(), fields.at(1), fields.at(2),
          fields.at(3).get<bool>(), fields.at(4).get<bool>()};
}

// The hash tells apart the names that differ only in what a file's name leaves out.
std::string reproducer_path_of(const runners::SuiteTest& test, const TestFailure& failure,
                               const SuitePlan& plan) {
  constexpr size_t kMaxLength = 80;
  std::string name = test.name.substr(0, kMaxLength);
  std::ranges::replace_if(
      name, [](unsigned char c) { return std::isalnum(c) == 0; }, '_');
  uint64_t hash =
      hash_bytes(test.directory.native() + test.id + failure.identity, failure.max_stall_ms);
  // The command of a built test names a temporary folder.
  if (test.is_built) hash = mix(hash, hash_bytes(test.group + test.name));
  for (const std::string& word : test.is_built ? runners::CommandWords() : test.command)
    hash = mix(hash, hash_bytes(word));
  return plan.folder / fmt::format("{}-{:06x}{}", name, hash & 0xffffff, kReproducerSuffix);
}

SuiteJob::SuiteJob(const runners::SuiteTest& test, int max_stall_ms, const SuitePlan& plan,
                   const MessageSocket& parent)
    : max_stall_ms_(max_stall_ms), plan_(plan), search_(plan.search), parent_(parent) {
  // `regress` asks the suite's command for the private values that it has added.
  const auto is_private = [&](const std::string& word) {
    return concealed(word) != word && std::ranges::count(plan.command, word) == 0;
  };
  if (test.is_built || plan.has_built_files || std::ranges::any_of(test.command, is_private))
    search_.build = describe_build(test, plan);
  std::filesystem::current_path(test.directory);
  scenario_ = scenario_of(test, plan.scenario, max_stall_ms);
  search_.hunt.workers = 1;
  search_.hunt.time.reset();
  search_.keeps_going = false;
  search_.seeks_others = false;
  search_.name = test.group + " " + test.name;
}

void SuiteJob::send(const SeedReport& report) const { parent_.send(to_message(report)); }

bool SuiteJob::is_compared(uint64_t seed) const {
  return is_run_twice(seed, search_.hunt.twice_permille);
}

SeedReport SuiteJob::run_without_snapshot(Runner& runner, const Scenario& scenario,
                                          uint64_t seed) const {
  const RunResult result = runner.run(scenario, seed);
  const std::string difference =
      is_compared(seed) ? difference_when_run_again(runner, scenario, result) : "";
  return difference.empty() ? report_of_run(result)
                            : SeedReport{SeedReport::Kind::kDifference, difference};
}

void SuiteJob::run_seeds(const SeedSlice& seeds) const {
  Runner runner;
  SeedRunner sharing(runner, {.first = seeds.first, .count = seeds.count});
  for (uint64_t seed = seeds.first; seed - seeds.first < seeds.count; ++seed)
    send(is_compared(seed) ? run_without_snapshot(runner, scenario_, seed)
                           : report_of_run(sharing.run(scenario_, seed)));
}

void SuiteJob::run_tests(const std::vector<const runners::SuiteTest*>& tests, uint64_t seed) const {
  Runner runner;
  std::optional<TestStart> start;
  if (!is_compared(seed)) start.emplace(scenario_, seed);
  send({SeedReport::Kind::kStart, start ? start->obstacle() : ""});
  if (start && !start->obstacle().empty()) start.reset();
  for (const runners::SuiteTest* test : tests) {
    if (start && !start->obstacle().empty())
      start.emplace(scenario_, seed);  // a test has spoilt it
    const std::optional<RunResult> resumed = start ? start->run(test->id) : std::nullopt;
    // A program may notice a snapshot. A failure runs without one when it is explained.
    send(resumed && kind_of_run(*resumed) != SeedReport::Kind::kGap
             ? report_of_run(*resumed)
             : run_without_snapshot(runner, scenario_of(*test, plan_.scenario, max_stall_ms_),
                                    seed));
  }
}

bool SuiteJob::passes_without_stalls(uint64_t seed) const {
  Scenario calm = scenario_;
  set_field(calm, "options.supervision.stall_percent=0");
  return Runner().run(calm, seed).verdict == Verdict::kPass;
}

std::string SuiteJob::keep(uint64_t seed, const std::string& reproducer,
                           const DriverContext& context) {
  search_.record = reproducer;
  return keep_failing_seed(scenario_, seed, search_, context);
}

void SuiteJob::explain(const TestFailure& failure, bool has_passed, uint64_t seeds_per_failure,
                       const std::string& reproducer, const DriverContext& context) {
  const uint64_t seed = failure.lowest.seed;
  search_.seeds_per_failure = seeds_per_failure;
  search_.hunt.first_seed = seed;
  search_.hunt.seeds = 1;
  search_.replaces_record = !failure.reproducer.empty();
  search_.record = search_.replaces_record ? failure.reproducer : reproducer;
  const DriverContext silent{.protocols = context.protocols,
                             .revision = context.revision,
                             .interrupted = context.interrupted};
  const CommandResult report = search_for_failure(scenario_, search_, silent);
  const ObservedRun none;
  const ObservedRun& run = report.run ? *report.run : none;
  // Only a shrunk run shows by its stalls that the failure needs them.
  const bool can_pass = has_passed || report.kind == FailureKind::kRace ||
                        (!run.stalls.empty() && (report.is_shrunk || passes_without_stalls(seed)));
  parent_.send(to_message(
      WorkerJson{{"outcome", static_cast<int>(report.outcome)},
                 {"kind", static_cast<int>(report.kind.value_or(FailureKind::kUndecided))},
                 {"can_pass", can_pass},
                 {"evidence", report.evidence},
                 {"shortest_stall_us", report.shortest_stall_us},
                 {"stalls", can_pass ? run.stalls : none.stalls},
                 {"foremost_stalls", can_pass ? run.foremost_stalls(kStallsOfReport) : none.stalls},
                 {"notes", report.notes},
                 {"refused_calls", join_with(run.refused_calls(), ", ")},
                 {"reached_time_limit", run.result.diagnosis.cause == Cause::kTimeLimit},
                 {"output", runners::last_lines_of(run.printed())},
                 {"reproducer", report.reproducer},
                 {"record_failure", report.record_failure}}));
}

void apply_explanation(const std::string& text, TestRecord& record, TestFailure& failure) {
  const WorkerJson json = WorkerJson::parse(text);
  const auto text_of = [&](const char* field) { return json.at(field).get<std::string>(); };
  failure.kind = static_cast<FailureKind>(json.at("kind").get<int>());
  failure.can_pass = json.at("can_pass").get<bool>();
  failure.evidence = text_of("evidence");
  failure.shortest_stall_us = json.at("shortest_stall_us").get<uint64_t>();
  failure.stalls = json.at("stalls").get<std::vector<std::string>>();
  failure.foremost_stalls = json.at("foremost_stalls").get<std::vector<std::string>>();
  failure.notes = json.at("notes").get<std::vector<std::string>>();
  failure.output = text_of("output");
  failure.reproducer = text_of("reproducer");
  failure.record_failure = text_of("record_failure");
  const auto outcome = static_cast<SearchOutcome>(json.at("outcome").get<int>());
  if (outcome == SearchOutcome::kPass || outcome == SearchOutcome::kNondeterminism) {
    record.difference = {failure.lowest.seed, "it failed at first, but not when it was repeated"};
    return;
  }
  const bool always_fails = record.status() == TestStatus::kAlwaysFails;
  const std::string refused = text_of("refused_calls");
  if (always_fails && !refused.empty())
    failure.notes.push_back(fmt::format("Seedbed does not support {}.", refused));
  failure.is_doubtful =
      outcome == SearchOutcome::kInconclusive ||
      (always_fails && (!refused.empty() || json.at("reached_time_limit").get<bool>()));
}

}  // namespace seedbed
