#include "sim/explore/campaign/fresh_process.h"

#include <fmt/format.h>

#include <chrono>

#include "sim/core/crash/last_words.h"
#include "sim/explore/campaign/ending.h"
#include "sim/explore/campaign/worker.h"
#include "sim/explore/reproducer/reproducer.h"
#include "sim/explore/worker_process.h"
#include "sim/run/plan/subject.h"
#include "sim/run/run.h"

namespace seedbed {

bool FreshProcess::withdraws(explore::Report& report) {
  const size_t scenario = job_of(options_, report.job()).scenario;
  const auto ending = static_cast<Ending>(report.verdict());
  const bool is_failure = !report.expected_verdict() && !report.explored() &&
                          report.verdict() < kEndings && ending != ending_of(Verdict::kPass) &&
                          ending != ending_of(Verdict::kInconclusive);
  // Programs start anew in each run, and a run that differs from its repetition is a finding
  // itself.
  if (!is_failure || subject_of(options_.scenarios[scenario]).is_users_code ||
      !report.nondeterminism().empty() || confirmed_.contains({scenario, report.check()}))
    return false;
  const std::string verdict = verdict_of_new_run(report);
  if (verdict.empty() || verdict == to_string(ending)) {
    confirmed_.emplace(scenario, report.check());
    return false;
  }
  report.set_reason(fmt::format(
      "in a new process, the run ends with {} and not with {}, so it depends on earlier runs: keep "
      "all state in the Process, and none behind a global. After those runs, {}",
      verdict, to_string(ending), report.reason()));
  report.set_verdict(static_cast<uint32_t>(Verdict::kInconclusive));
  report.clear_check();
  report.clear_broken();
  report.clear_check_summary();
  report.clear_diagnosis();
  report.clear_reproducer();
  return true;
}

std::string FreshProcess::verdict_of_new_run(const explore::Report& report) const {
  const Job job = job_of(options_, report.job());
  const Scenario& scenario = options_.scenarios[job.scenario];
  const auto run_again = [&](const MessageSocket& parent) {
    discard_output();
    leave_last_words();
    const TurnWatch watch;
    Runner runner;
    const RunResult result = report.reproducer().empty()
                                 ? runner.run(resolve(scenario, job.seed), job.seed)
                                 : replay(runner, parse_reproducer(report.reproducer(), "a finding",
                                                                   {scenario.protocol, 1}));
    parent.send(std::string(verdict_name(result)));
  };
  if (options_.store != nullptr) options_.store->close();  // no connection may cross a fork
  const auto end = std::chrono::steady_clock::now() + options_.run_timeout;
  return last_message_of(run_again, [&] {
    return (options_.interrupted && options_.interrupted()) ||
           std::chrono::steady_clock::now() >= end;
  });
}

}  // namespace seedbed
