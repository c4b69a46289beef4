#include "sim/explore/campaign/worker.h"

#include <sys/fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <exception>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/core/crash/last_words.h"
#include "sim/core/host/out_of_memory.h"
#include "sim/explore/campaign/channel.h"
#include "sim/explore/campaign/check_counts.h"
#include "sim/explore/campaign/ending.h"
#include "sim/explore/campaign/extremes_watch.h"
#include "sim/explore/campaign/reports.h"
#include "sim/explore/controls.pb.h"
#include "sim/explore/expectation.h"
#include "sim/explore/explorers/explorer.h"
#include "sim/explore/reproducer/replay/byte_comparison.h"
#include "sim/explore/reproducer/replay/limit_endings.h"
#include "sim/explore/stored_diagnosis.h"
#include "sim/explore/twice.h"
#include "sim/os/process/process_tree.h"
#include "sim/run/branch/seed_runner.h"
#include "sim/run/defaults.h"
#include "sim/run/plan/subject.h"
#include "sim/run/run.h"
#include "sim/run/simulation.h"

namespace seedbed {
namespace {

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

// What counts of every run, also of a guided trial that showed nothing.
void report_coverage(const RunResult& result, explore::Report& report) {
  report.set_events(result.events);
  fill(result.faults, report.mutable_faults());
  fill(result.probes, report.mutable_probes());
  fill(result.gap_signs, report.mutable_gap_signs());
}

void report_verdict(const RunResult& result, explore::Report& report) {
  report.set_verdict(static_cast<uint32_t>(*ending_named(verdict_name(result))));
  report.set_check(result.reason_check);
  report.set_reason(result.reason);
  if (result.diagnosis != Diagnosis()) store(result.diagnosis, report.mutable_diagnosis());
  // Clients that still waited when an assertion ended the run prove no lack of progress.
  const bool was_cut_off =
      result.run_end == RunEnd::kInvariant || result.run_end == RunEnd::kException;
  for (const CheckResult& check : result.checks) {
    const bool stuck = check.status == CheckStatus::kLiveness && !was_cut_off;
    if (stuck || check.status == CheckStatus::kViolation) report.add_broken(check.name);
    explore::Count& looked = *report.add_looked();
    looked.set_name(check.name);
    looked.set_count(check.evaluated);
  }
}

// The jobs of one worker.
class Jobs {
 public:
  Jobs(const CampaignOptions& options, int pipe)
      : options_(options),
        pipe_(pipe),
        seeds_(runner_,
               {.first = options.first_seed, .count = options.seeds, .workers = options.workers}),
        explorers_(options.scenarios.size()) {}

  // Announces the job, runs it and reports. False if the parent no longer listens.
  bool run(uint64_t number, SharedState& shared) {
    const Job job = job_of(options_, number);
    const bool guided = options_.explorer != Strategy::kUniform;
    explore::Report report;
    report.set_job(number);
    if (guided) plan(job, report);
    if (!send(pipe_, report)) return false;
    report.clear_trial();
    report.set_finished(true);
    if (guided) {
      run_trial(job, report);
    } else {
      run_seed(job, report);
    }
    reap_orphans();
    const std::chrono::nanoseconds total = std::max(own_tree_processor_time(), reported_time_);
    report.set_core_ns(static_cast<uint64_t>((total - reported_time_).count()));
    reported_time_ = total;
    // The parent would do the same, but only when the next run has begun.
    if (options_.until_bug && !report.expected_verdict() &&
        report.verdict() == static_cast<uint32_t>(Verdict::kViolation))
      shared.stop.store(true);
    return send(pipe_, report);
  }

 private:
  void plan(const Job& job, explore::Report& report) {
    std::unique_ptr<Explorer>& explorer = explorers_[job.scenario];
    if (explorer == nullptr) {
      explorer =
          std::make_unique<Explorer>(runner_, options_.scenarios[job.scenario], options_.explorer);
      if (!options_.kept.empty()) tell_of_calm_run(options_.kept[job.scenario], *explorer);
    }
    const Trial& trial = explorer->plan(job.seed);
    report.set_strategy(static_cast<uint32_t>(trial.strategy));
    if (trial.strategy != Strategy::kUniform) report.set_trial(announcement_of(trial));
  }

  void tell_of_calm_run(const Kept& kept, Explorer& explorer) const {
    for (const std::string& bytes : kept.controls) {
      explore::ControlRecord record;
      if (record.ParseFromString(bytes) && record.seed() == options_.first_seed &&
          !record.moment().empty())
        explorer.learn_from(record);
    }
  }

  // Servers, workload and expectations may differ from seed to seed.
  const Scenario& scenario_of(const Job& job) {
    const Scenario& given = options_.scenarios[job.scenario];
    return given.data.draw().empty() ? given : resolved_.emplace(resolve(given, job.seed));
  }

  bool is_compared(uint64_t seed, bool is_first) const {
    return (options_.first_twice && is_first && options_.twice_permille > 0) ||
           is_run_twice(seed, options_.twice_permille);
  }

  void run_seed(const Job& job, explore::Report& report) {
    const Scenario& scenario = scenario_of(job);
    // Two runs are compared by their logs, which a snapshot would keep to itself. Scenarios take
    // turns, so they would evict each other's snapshots.
    const bool may_use_snapshot =
        options_.scenarios.size() == 1 && !is_compared(job.seed, job.seed == options_.first_seed);
    const RunResult result = options_.extremes  ? run_watched(runner_, scenario, job.seed, report)
                             : may_use_snapshot ? seeds_.run(scenario, job.seed)
                                                : runner_.run(scenario, job.seed);
    judge_seed(job, scenario, result, report);
  }

  void run_trial(const Job& job, explore::Report& report) {
    TrialResult tried = explorers_[job.scenario]->run();
    report.mutable_rare_feature()->Add(tried.rare_features.begin(), tried.rare_features.end());
    if (report.strategy() == static_cast<uint32_t>(Strategy::kUniform)) {
      judge_seed(job, scenario_of(job), tried.result, report);
      return;
    }
    if (!tried.finding && judge_seed_instead(job, tried.result, report)) return;
    report_coverage(tried.result, report);
    report.set_explored(!tried.finding && !was_starved(tried.result));
    if (report.explored()) return;
    report_verdict(tried.result, report);
    if (!tried.finding) return;
    report.set_check_summary(summarise_checks(tried.result, /*run_twice=*/false));
    tried.finding->revision = options_.revision;
    report.set_reproducer(to_text(*tried.finding));
  }

  // An inconclusive trial is no finding, because its explorer may be the cause. The job's own seed
  // shows whether the scenario is. Returns true if that run is inconclusive too, and is reported.
  bool judge_seed_instead(const Job& job, const RunResult& trial, explore::Report& report) {
    const bool is_whole_run_of_programs =
        subject_of(options_.scenarios[job.scenario]).is_users_code &&
        trial.run_end != RunEnd::kStopped;
    if (trial.verdict == Verdict::kInconclusive &&
        (is_whole_run_of_programs || !conclusive_.contains(job.scenario))) {
      const Scenario& scenario = scenario_of(job);
      const RunResult result = runner_.run(scenario, job.seed);
      if (judge(scenario, result).inconclusive) {
        judge_seed(job, scenario, result, report);
        return true;
      }
    }
    conclusive_.insert(job.scenario);
    return false;
  }

  void judge_seed(const Job& job, const Scenario& scenario, const RunResult& result,
                  explore::Report& report) {
    report_coverage(result, report);
    report_verdict(result, report);
    report.set_ok(result.operations.ok);
    report.set_planned(
        static_cast<uint64_t>(VALUE_OR_DEFAULT(scenario.data.workload(), operations)));
    const Judgement judgement = judge(scenario, result);
    report.set_expected_verdict(judgement.expected_verdict);
    if (!judgement.expected_verdict && result.verdict == Verdict::kPass) {
      report.set_reason("the run passed, but the scenario expects " +
                        std::string(expected_verdict(scenario)));
    }
    for (const std::string& probe : judgement.unreached) report.add_unreached(probe);
    if (has_crashed(result)) return;  // no check has judged it
    // The first seed always, so that a short campaign compares something too. A guided hunt of real
    // servers has few ordinary runs, and does not begin with one.
    const bool is_first =
        options_.explorer != Strategy::kUniform && subject_of(scenario).shares_starts
            ? judged_.insert(job.scenario).second
            : job.seed == options_.first_seed;
    if (!scenario.data.real_time() && is_compared(job.seed, is_first)) {
      report.set_run_twice(true);
      const bool records = !judgement.expected_verdict && subject_of(scenario).is_users_code;
      const SecondRun second = compare_with_second_run(
          runner_, scenario, result, records ? std::optional(options_.revision) : std::nullopt);
      report.set_nondeterminism(second.difference);
      if (second.recording) report.set_recording(to_text(*second.recording));
    }
    report.set_check_summary(summarise_checks(result, report.run_twice()));
  }

  const CampaignOptions& options_;
  int pipe_;
  Runner runner_;
  SeedRunner seeds_;
  std::vector<std::unique_ptr<Explorer>> explorers_;  // by scenario; made at its first trial
  std::optional<Scenario> resolved_;
  std::set<size_t> judged_;      // the scenarios of real servers that have had an ordinary run
  std::set<size_t> conclusive_;  // the scenarios of which a run has had a verdict
  std::chrono::nanoseconds reported_time_{};  // the sum of core_ns in all reports
};

bool was_run_before(const CampaignOptions& options, const Job& job) {
  return !options.kept.empty() && options.kept[job.scenario].seeds.contains(job.seed);
}

// If memory runs out on this machine, the one to go is a worker, whose run is then inconclusive.
void volunteer() {
  const int file = open("/proc/self/oom_score_adj", O_WRONLY | O_CLOEXEC);
  if (file < 0) return;
  constexpr std::string_view kFirst = "1000";
  [[maybe_unused]] const ssize_t ignored = write(file, kFirst.data(), kFirst.size());
  close(file);
}

void work_until_done(const CampaignOptions& options, SharedState& shared, int pipe) {
  Jobs worker(options, pipe);
  const uint64_t jobs = job_count(options);
  while (!shared.stop.load()) {
    const uint64_t number = shared.next_job.fetch_add(1);
    if (number >= jobs) return;
    const Job job = job_of(options, number);
    if (was_run_before(options, job)) continue;
    forget_output();
    if (!worker.run(number, shared)) return;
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
  adopt_orphans();
  leave_last_words();
  const TurnWatch watch;
  try {
    work_until_done(options, shared, pipe);
  } catch (const std::exception& exception) {
    if (has_run_out_of_memory()) _exit(kOutOfMemoryStatus);
    explore::Report report;
    report.set_failure(exception.what());
    send(pipe, report);
  }
  end_own_descendants();
  _exit(0);
}

}  // namespace seedbed
