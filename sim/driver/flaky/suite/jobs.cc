#include "sim/driver/flaky/suite/jobs.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sim/core/join.h"
#include "sim/driver/cycle.h"
#include "sim/driver/flaky/go_test_binary.h"
#include "sim/driver/flaky/search.h"
#include "sim/driver/flaky/suite/native_commands.h"
#include "sim/driver/flaky/suite/rebuild.h"
#include "sim/driver/flaky/worker_json.h"
#include "sim/driver/outcome.h"
#include "sim/run/roles/exec_names.h"

namespace seedbed {
namespace {

std::string printed_by(const ObservedRun& run) {
  std::string output;
  for (const auto& [descriptor, bytes] : run.output) output += bytes;
  return output;
}

// The limit on virtual time is the exception: only some schedules may reach it.
SeedReport report_of_finding(const CampaignFinding& finding) {
  if (classify(finding) == SearchOutcome::kNondeterminism)
    return {SeedReport::Kind::kDifference, finding.message};
  const bool is_limit =
      finding.check == exec_names::kWithinLimits && finding.diagnosis.cause != Cause::kTimeLimit;
  const bool fails = tells_of_a_bug(finding) && can_be_recorded(finding) && !is_limit;
  return {fails ? SeedReport::Kind::kFailure : SeedReport::Kind::kGap, finding.message};
}

}  // namespace

SeedReport parse_seed_report(const std::string& text) {
  const auto kind = static_cast<SeedReport::Kind>(text.at(0));
  return {kind, text.substr(1)};
}

SuiteJob::SuiteJob(const SuiteTest& test, const SuitePlan& plan, const DriverContext& context,
                   const MessageSocket& parent)
    : test_(test),
      plan_(plan),
      search_(plan.search),
      context_{.protocols = context.protocols,
               .revision = context.revision,
               .interrupted = context.interrupted},
      parent_(parent) {
  if (test.is_built) search_.build = describe_build(test, plan.runner, plan.command);
  std::filesystem::current_path(test.directory);
  search_.hunt.workers = 1;
  search_.hunt.time.reset();
  search_.keeps_going = false;
  search_.display.write_back = results_of_go_test(test.command);
}

void SuiteJob::send(const SeedReport& report) const {
  parent_.send(static_cast<char>(report.kind) + report.message);
}

void SuiteJob::run_first_seed(uint64_t seed) const {
  const ObservedRun run =
      observe_run(plan_.scenario_of(test_.command), seed, nullptr, search_.display);
  const RunResult& result = run.result;
  if (result.verdict == Verdict::kPass) {
    return send({plan_.runner.was_skipped(test_, printed_by(run)) ? SeedReport::Kind::kSkip
                                                                  : SeedReport::Kind::kPass});
  }
  send(report_of_finding({.verdict = std::string(to_string(result.verdict)),
                          .check = result.reason_check,
                          .message = result.reason,
                          .diagnosis = result.diagnosis}));
}

void SuiteJob::run_seeds(const SeedSlice& seeds,
                         std::optional<std::chrono::milliseconds> time) const {
  CampaignOptions options = search_.hunt;
  options.scenarios = {plan_.scenario_of(test_.command)};
  options.first_seed = seeds.first;
  options.seeds = seeds.count;
  options.time = time;
  options.judge_coverage = false;
  options.first_twice = false;
  uint64_t sent = 0;
  options.progress = [&](const CampaignResult& so_far) {
    for (; sent < so_far.runs; ++sent) {  // one worker runs the seeds in order
      const auto found =
          std::ranges::find(so_far.findings, seeds.first + sent, &CampaignFinding::seed);
      send(found == so_far.findings.end() ? SeedReport() : report_of_finding(*found));
    }
  };
  const CampaignResult result = run_campaign(options);
  options.progress(result);
  if (!result.failure.empty()) send({SeedReport::Kind::kGap, result.failure});
}

void SuiteJob::explain(uint64_t seed, const std::string& reproducer) {
  search_.hunt.first_seed = seed;
  search_.hunt.seeds = 1;
  search_.record = reproducer;
  const CommandResult report =
      search_for_failure(plan_.scenario_of(test_.command), search_, context_);
  const ObservedRun none;
  const ObservedRun& run = report.run ? *report.run : none;
  parent_.send(
      to_message({{"outcome", static_cast<int>(report.outcome)},
                  {"kind", static_cast<int>(report.kind.value_or(FailureKind::kUndecided))},
                  {"evidence", report.evidence},
                  {"shortest_stall_us", report.shortest_stall_us},
                  {"stalls", run.stalls},
                  {"notes", report.notes},
                  {"refused_calls", join_with(run.refused_calls(), ", ")},
                  {"reached_time_limit", run.result.diagnosis.cause == Cause::kTimeLimit},
                  {"output", last_lines_of(printed_by(run))},
                  {"reproducer", report.reproducer}}));
}

void apply_explanation(const std::string& text, TestRecord& record) {
  const WorkerJson json = WorkerJson::parse(text);
  const auto text_of = [&](const char* field) { return json.at(field).get<std::string>(); };
  record.explained = {.kind = static_cast<FailureKind>(json.at("kind").get<int>()),
                      .evidence = text_of("evidence"),
                      .shortest_stall_us = json.at("shortest_stall_us").get<uint64_t>(),
                      .stalls = json.at("stalls").get<std::vector<std::string>>(),
                      .notes = json.at("notes").get<std::vector<std::string>>(),
                      .output = text_of("output"),
                      .reproducer = text_of("reproducer")};
  const auto outcome = static_cast<SearchOutcome>(json.at("outcome").get<int>());
  if (outcome == SearchOutcome::kPass || outcome == SearchOutcome::kNondeterminism) {
    record.difference = {record.failure->seed, "it failed at first, but not when it was repeated"};
    return;
  }
  const bool always_fails = record.status() == TestStatus::kAlwaysFails;
  const std::string refused = text_of("refused_calls");
  if (always_fails && !refused.empty())
    record.explained.notes.push_back(fmt::format("Seedbed does not support {}.", refused));
  if (outcome == SearchOutcome::kInconclusive ||
      (always_fails && (!refused.empty() || json.at("reached_time_limit").get<bool>())))
    record.gap = std::exchange(record.failure, std::nullopt);
}

}  // namespace seedbed
