#include "sim/explore/reproducer/small_run.h"

#include <sys/fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <exception>
#include <span>
#include <string>

#include "sim/explore/child.h"
#include "sim/explore/reproducer/shrink.h"
#include "sim/run/plan/subject.h"

namespace seedbed {
namespace {

constexpr unsigned kSecondsToDeath = 30;

// Discards what the code under test prints in the shrinker's trial runs.
void be_quiet() {
  const int nowhere = open("/dev/null", O_WRONLY | O_CLOEXEC);
  if (nowhere < 0) return;
  dup2(nowhere, STDOUT_FILENO);
  dup2(nowhere, STDERR_FILENO);
}

// The simulated time limit for trial runs: a run that fails much later explains less than the
// original. There is no limit for a liveness failure, which shows only at the end.
std::optional<Time> patience_with(const RunResult& result) {
  if (result.verdict != Verdict::kViolation) return std::nullopt;
  Time noticed = kStart;
  for (const CheckResult& check : result.checks) {
    if (check.name != result.reason_check) continue;
    for (const Fact& fact : check.facts) noticed = std::max(noticed, fact.time);
  }
  if (noticed == kStart) return std::nullopt;
  return noticed + (noticed - kStart) / 2 + 300ms;
}

std::string search(const Scenario& scenario, uint64_t seed, const RunResult& result,
                   uint64_t events) {
  std::signal(SIGALRM, SIG_DFL);
  alarm(kSecondsToDeath);
  be_quiet();
  Runner runner;
  const Reproducer whole = record(runner, scenario, seed, "");
  if (whole.trace_hash != result.trace_hash) return "";
  const Shrunk shrunk = shrink(runner, whole,
                               {.budget = subject_of(scenario).small_run_time,
                                .events = events,
                                .patience = patience_with(result),
                                .workers = 1});
  return shrunk.failure.empty() && shrunk.runs > 0 ? to_text(shrunk.best) : "";
}

}  // namespace

bool is_too_slow_for_small_run(const Scenario& scenario, std::chrono::nanoseconds one_run) {
  constexpr int kFewestUsefulRuns = 3;
  const TestSubject& subject = subject_of(scenario);
  return subject.is_users_code && one_run * kFewestUsefulRuns > subject.small_run_time;
}

std::optional<Reproducer> find_small_run(const Scenario& scenario, uint64_t seed,
                                         const RunResult& result, uint64_t events) {
  const std::string text = in_child([&] { return search(scenario, seed, result, events); });
  if (text.empty()) return std::nullopt;
  Reproducer small = parse_reproducer(text, "the small run", std::span(scenario.protocol, 1));
  small.scenario.inputs = scenario.inputs;
  return small;
}

}  // namespace seedbed
