#include "sim/explore/campaign/worker.h"

#include <sys/fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <ctime>
#include <exception>
#include <optional>
#include <string>
#include <string_view>

#include "sim/explore/campaign/channel.h"
#include "sim/explore/campaign/check_counts.h"
#include "sim/explore/campaign/expectation.h"
#include "sim/explore/campaign/extremes_watch.h"
#include "sim/explore/last_words.h"
#include "sim/explore/twice.h"
#include "sim/run/defaults.h"
#include "sim/run/run.h"
#include "sim/run/simulation.h"

namespace seedbed {
namespace {

uint64_t core_time_ns() {
  timespec time{};
  clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &time);
  return static_cast<uint64_t>(time.tv_sec) * 1'000'000'000 + static_cast<uint64_t>(time.tv_nsec);
}

// What the code under test has printed is of interest only if it dies of the current run.
void forget_output() {
  struct stat info {};
  if (fstat(STDERR_FILENO, &info) != 0 || info.st_size == 0) return;
  if (ftruncate(STDERR_FILENO, 0) == 0) lseek(STDERR_FILENO, 0, SEEK_SET);
}

void fill(const Tally& tally, google::protobuf::RepeatedPtrField<explore::Count>* counts) {
  for (const auto& [name, count] : tally) {
    explore::Count& entry = *counts->Add();
    entry.set_name(name);
    entry.set_count(count);
  }
}

RunResult run_watched(Runner& runner, const Scenario& scenario, uint64_t seed,
                      explore::Report& report) {
  ExtremesWatch watch(make_setup(scenario).servers.size());
  const Asides::Listening listening(watch);
  RunResult result = runner.run(scenario, seed, {.watchers = {&watch}});
  store(watch.extremes(), report.mutable_extreme());
  return result;
}

explore::Report execute(Runner& runner, const CampaignOptions& options, const Job& job) {
  // Servers, workload and expectations may differ from seed to seed.
  const Scenario& given = options.scenarios[job.scenario];
  std::optional<Scenario> resolved;
  if (!given.data.draw().empty()) resolved = resolve(given, job.seed);
  const Scenario& scenario = resolved ? *resolved : given;
  explore::Report report;
  report.set_finished(true);
  const uint64_t begin = core_time_ns();
  const RunResult result = options.extremes ? run_watched(runner, scenario, job.seed, report)
                                            : runner.run(scenario, job.seed);
  report.set_core_ns(core_time_ns() - begin);
  report.set_verdict(static_cast<uint32_t>(result.verdict));
  report.set_check(result.reason_check);
  report.set_reason(result.reason);
  report.set_events(result.events);
  report.set_ok(result.operations.ok);
  report.set_planned(static_cast<uint64_t>(VALUE_OR_DEFAULT(scenario.data.workload(), operations)));
  const Judgement judgement = judge(scenario, result);
  report.set_expected_verdict(judgement.expected_verdict);
  if (!judgement.expected_verdict && result.verdict == Verdict::kPass) {
    report.set_reason("the run passed, but the scenario expects " +
                      std::string(expected_verdict(scenario)));
  }
  for (const std::string& probe : judgement.unreached) report.add_unreached(probe);
  for (const CheckResult& check : result.checks) {
    const bool stuck = check.status == CheckStatus::kLiveness;
    if (stuck || check.status == CheckStatus::kViolation) report.add_broken(check.name);
    explore::Count& looked = *report.add_looked();
    looked.set_name(check.name);
    looked.set_count(check.evaluated);
  }
  fill(result.faults, report.mutable_faults());
  fill(result.probes, report.mutable_probes());
  // The first seed always, so that a short campaign compares something too.
  const bool first = job.seed == options.first_seed && options.twice_permille > 0;
  if (!scenario.data.real_time() && (first || is_run_twice(job.seed, options.twice_permille))) {
    report.set_run_twice(true);
    report.set_nondeterminism(difference_when_run_again(runner, scenario, result));
  }
  report.set_check_summary(summarise_checks(result, report.run_twice()));
  return report;
}

bool was_run_before(const CampaignOptions& options, const Job& job) {
  return !options.kept.empty() && options.kept[job.scenario].seeds.contains(job.seed);
}

// If memory runs out on this machine, the one to go is a worker, whose seed is then a finding.
void volunteer() {
  const int file = open("/proc/self/oom_score_adj", O_WRONLY | O_CLOEXEC);
  if (file < 0) return;
  constexpr std::string_view kFirst = "1000";
  [[maybe_unused]] const ssize_t ignored = write(file, kFirst.data(), kFirst.size());
  close(file);
}

void work_until_done(const CampaignOptions& options, SharedState& shared, int pipe) {
  Runner runner;
  const uint64_t jobs = job_count(options);
  while (!shared.stop.load()) {
    const uint64_t number = shared.next_job.fetch_add(1);
    if (number >= jobs) return;
    const Job job = job_of(options, number);
    if (was_run_before(options, job)) continue;
    forget_output();
    explore::Report begun;
    begun.set_job(number);
    if (!send(pipe, begun)) return;
    explore::Report finished = execute(runner, options, job);
    finished.set_job(number);
    if (!send(pipe, finished)) return;
  }
}

}  // namespace

Job job_of(const CampaignOptions& options, uint64_t number) {
  return {.scenario = number % options.scenarios.size(),
          .seed = options.first_seed + number / options.scenarios.size()};
}

uint64_t job_count(const CampaignOptions& options) {
  const uint64_t scenarios = options.scenarios.size();
  return options.seeds > UINT64_MAX / scenarios ? UINT64_MAX : options.seeds * scenarios;
}

void work(const CampaignOptions& options, SharedState& shared, int pipe) {
  volunteer();
  leave_last_words();
  const TurnWatch watch;
  try {
    work_until_done(options, shared, pipe);
  } catch (const std::exception& exception) {
    explore::Report report;
    report.set_failure(exception.what());
    send(pipe, report);
  }
  _exit(0);
}

}  // namespace seedbed
