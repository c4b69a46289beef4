// Invariants:
//   1. A free worker goes to the test that has had the least time, so every test gets its first
//      seed before any gets a second. Other tests join its job if they share its start.
//   2. Each seed of a test is either waiting, in one job, or counted once.
//   3. A seed that outlasts its turn is ended, and waits again with a longer turn.
#include "sim/driver/flaky/suite/suite_hunt.h"

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <list>
#include <optional>
#include <set>

#include "sim/driver/flaky/suite/batch_hunt.h"
#include "sim/driver/flaky/suite/jobs.h"
#include "sim/driver/flaky/suite/waiting_seeds.h"
#include "sim/explore/worker_process.h"
#include "sim/os/process/usage_clock.h"
#include "sim/report/text.h"

namespace seedbed {
namespace {

using runners::SuiteTest;
using SuiteClock = std::chrono::steady_clock;

// Consecutive seeds share the start of their program, so a job gets whole batches of this size.
constexpr uint64_t kSeedsOfBatch = 20;
constexpr Duration kUsualJobTime = std::chrono::seconds(1);
// A seed may always take this long, or a quarter of --time.
constexpr Duration kShortestTurn = std::chrono::seconds(10);
constexpr int kGrowthOfTurn = 4;
// The progress names a test whose seed takes longer.
constexpr Duration kSlowSeed = std::chrono::seconds(3);
constexpr size_t kColumnsOfName = 40;
// After so many failures, a test that has never passed gets no more seeds. Under --time alone no
// test does, because its rate is known well enough.
constexpr size_t kEnoughFailures = 10;
// The time of a test without threads, timers and sockets counts so many times.
constexpr int kWeightOfSequentialTest = 8;
// Fewer tests do not repay another start of their first seed.
constexpr size_t kMinTestsOfFirstJob = 32;
// The runs of whole batches get --time divided by this constant.
constexpr int kPartsOfTime = 5;

std::string real_time_text(Duration time) {
  return fmt::format("{:.1f} s", std::chrono::duration<double>(time).count());
}

void keep_lowest(std::optional<SeedFinding>& kept, const SeedFinding& found) {
  if (!kept || found.seed < kept->seed) kept = found;
}

void add_failure(TestRecord& record, const SeedReport& report, uint64_t seed, int max_stall_ms) {
  // A race may end in the same assertion as a timeout, so shorter stalls get an entry of their own.
  auto same = std::ranges::find_if(record.failures, [&](const TestFailure& known) {
    return !known.call && known.identity == report.identity &&
           (known.max_stall_ms == max_stall_ms || known.kind != FailureKind::kTightTimeout);
  });
  if (same == record.failures.end())
    same =
        record.failures.insert(same, {.identity = report.identity, .max_stall_ms = max_stall_ms});
  if (same->max_stall_ms != max_stall_ms) return;
  if (same->seeds.empty() || (seed < same->lowest.seed && !same->is_explained))
    same->lowest = {seed, report.message};
  same->seeds.push_back(seed);
}

// Removes the entries of add_failure() that have turned out to be no race.
void drop_repeated_timeouts(TestRecord& record, const KeptFailures& kept) {
  std::set<std::string> known;
  std::erase_if(record.failures, [&](const TestFailure& failure) {
    if (failure.call || known.insert(failure.identity).second || failure.kind == FailureKind::kRace)
      return false;
    kept.withdraw(failure.reproducer);
    return true;
  });
}

class SuiteHunt {
 public:
  SuiteHunt(const SuitePlan& plan, const DriverContext& context, std::vector<TestRecord>& records)
      : plan_(plan),
        context_(context),
        progress_(context.make_display()),
        records_(records),
        batches_(plan, context, *progress_, records) {
    for (TestRecord& record : records) {
      if (record.is_of_shard && record.test.listing_error.empty())
        entries_.push_back({record, new_round(0)});
    }
  }

  BatchSummary hunt() {
    const auto wants = [&](const Entry& entry) { return wants_seeds(entry); };
    const auto& time = plan_.search.hunt.time;
    if (time) batches_.run_seeds(*time / kPartsOfTime);
    run_seeds();
    if (!time && !context_.interrupted()) batches_.run_seeds(std::nullopt);
    compare_with_batches();
    do {
      run_seeds();
      const auto paused = SuiteClock::now();
      explain_failures();
      begin_ += SuiteClock::now() - paused;
      for (Entry& entry : entries_) go_below_margin(entry);
    } while (!context_.interrupted() && time_left() > Duration::zero() &&
             std::ranges::any_of(entries_, wants));
    batches_.withdraw_first_reproducers();
    return batches_.summary();
  }

 private:
  // The seeds of a test with one limit for its stalls.
  struct Round {
    WaitingSeeds waiting;
    int max_stall_ms = 0;  // 0: the user's own
    uint64_t failures = 0;
    bool has_passed = false;
  };

  struct Entry {
    Duration cost() const {
      return record.time /
             std::max<int64_t>(static_cast<int64_t>(record.runs + record.runs_below_margin), 1);
    }
    Duration had() const {
      return (record.time + cost() * queued) * (is_sequential ? kWeightOfSequentialTest : 1);
    }

    // While it has only failed: how many further seeds it may need, beside those in jobs.
    int64_t seeds_to_give_up() const {
      return static_cast<int64_t>(kEnoughFailures - round.failures) - queued;
    }

    TestRecord& record;
    Round round;
    int64_t queued = 0;         // its seeds in jobs
    bool is_sequential = true;  // in all seeds so far
    Duration last_turn{};       // the longest that a seed has used up
  };

  struct Run {
    Entry* entry = nullptr;
    uint64_t seed = 0;
  };

  struct Job {
    Job(std::deque<Run> own, const WorkerProcess::Work& work)
        : runs(std::move(own)), process(work) {}

    std::deque<Run> runs;  // that it has yet to report; never empty
    WorkerProcess process;
    TestFailure* explained = nullptr;
    std::optional<size_t> kept;  // the position of the failure whose first reproducer it writes
    bool follows_interrupt = false;
    bool is_starting = false;  // the start that its tests share
    Duration turn{};           // of each run, at least
    SuiteClock::time_point seed_began = SuiteClock::now();
    UsageClock usage{std::chrono::milliseconds(200)};  // of that seed
  };
  using Jobs = std::list<Job>;

  Round new_round(int max_stall_ms) const {
    return {WaitingSeeds({plan_.search.hunt.first_seed, plan_.search.hunt.seeds}), max_stall_ms};
  }

  // A test that needs others begins anew with them. The search has stood for its first seed.
  void compare_with_batches() {
    const auto paused = SuiteClock::now();
    for (const size_t test : batches_.compare_with_tests_alone()) {
      Entry& entry =
          *std::ranges::find(entries_, &records_[test], [](Entry& one) { return &one.record; });
      entry.round = new_round(0);
      entry.round.waiting.take(plan_.search.hunt.first_seed);
      entry.round.has_passed = true;
    }
    begin_ += SuiteClock::now() - paused;
  }

  void run_seeds() {
    while (!context_.interrupted() && time_left() > Duration::zero() && !is_time_to_explain()) {
      while (jobs_.size() < plan_.search.hunt.workers && start_job()) {
      }
      if (jobs_.empty()) return;
      show_progress_of_seeds();
      if (const auto job = wait_for_job(); job != jobs_.end())
        job->kept ? take_reproducer(job) : take_seed_report(job);
      end_late_jobs();
    }
    while (!jobs_.empty()) {
      const auto job = jobs_.begin();
      job->kept ? take_reproducer(job) : end_job(job);
    }
    // No explanation follows an interrupt.
    while (context_.interrupted() && start_keeping_failure()) take_reproducer(jobs_.begin());
  }

  // A failure gets a reproducer at once, so that a kill cannot lose it. Its explanation replaces
  // that.
  bool start_keeping_failure() {
    for (Entry& entry : entries_) {
      std::vector<TestFailure>& failures = entry.record.failures;
      for (size_t i = 0; i < std::min(failures.size(), kMaxExplainedFailures); ++i) {
        TestFailure& failure = failures[i];
        if (failure.call || failure.is_explained || std::exchange(failure.is_kept, true)) continue;
        const SuiteTest& test = entry.record.test;
        const auto keep = [&](const MessageSocket& parent) {
          parent.send(
              SuiteJob(test, failure.max_stall_ms, plan_, parent)
                  .keep(failure.lowest.seed, reproducer_path_of(test, failure, plan_), context_));
        };
        Job& job = jobs_.emplace_back(std::deque<Run>{{&entry, failure.lowest.seed}}, keep);
        job.kept = i;
        job.follows_interrupt = context_.interrupted();
        return true;
      }
    }
    return false;
  }

  // Blocks until the job has ended.
  void take_reproducer(Jobs::iterator job) {
    TestFailure& failure = job->runs.front().entry->record.failures.at(job->kept.value_or(0));
    const std::optional<std::string> path = job->process.socket().receive();
    failure.reproducer = path.value_or("");
    // An interrupt may have reached this worker too, but none that starts later.
    if (!path && context_.interrupted() && !job->follows_interrupt) failure.is_kept = false;
    job->process.finish();
    jobs_.erase(job);
  }

  // Only an explanation shows a margin, so the last quarter of --time comes after the first ones.
  bool is_time_to_explain() const {
    return !has_explained_ && plan_.search.shrinks && plan_.search.hunt.time &&
           time_left() < *plan_.search.hunt.time / 4 &&
           std::ranges::any_of(entries_, [](const Entry& one) { return one.round.failures > 0; });
  }

  void explain_failures() {
    has_explained_ = true;
    std::vector<std::pair<Entry*, TestFailure*>> failing;
    for (Entry& entry : entries_) {
      std::vector<TestFailure>& failures = entry.record.failures;
      for (size_t i = 0; i < std::min(failures.size(), kMaxExplainedFailures); ++i) {
        if (!entry.record.difference && !std::exchange(failures[i].is_explained, true))
          failing.emplace_back(&entry, &failures[i]);
      }
    }
    for (size_t next = 0; !context_.interrupted() && (next < failing.size() || !jobs_.empty());) {
      for (; next < failing.size() && jobs_.size() < plan_.search.hunt.workers; ++next)
        start_explanation(*failing[next].first, *failing[next].second);
      progress_->show(fmt::format("[{}/{} failures] {}", next - jobs_.size(), failing.size(),
                                  plan_.search.shrinks ? "shrinking" : "repeating"));
      const auto job = wait_for_job();
      if (job == jobs_.end()) continue;
      if (const auto text = job->process.socket().receive())
        apply_explanation(*text, job->runs.front().entry->record, *job->explained);
      job->process.finish();
      jobs_.erase(job);
    }
  }

  void go_below_margin(Entry& entry) const {
    drop_repeated_timeouts(entry.record, plan_.search.kept);
    for (const TestFailure& failure : entry.record.failures) {
      if (failure.kind != FailureKind::kTightTimeout || failure.needs_others()) continue;
      const int below = max_stall_below(failure.shortest_stall_us, plan_.scenario);
      if (below > 0 && (entry.round.max_stall_ms == 0 || below < entry.round.max_stall_ms))
        entry.round = new_round(below);
    }
  }

  Duration time_left() const {
    return plan_.search.hunt.time ? *plan_.search.hunt.time - (SuiteClock::now() - begin_)
                                  : Duration::max();
  }

  bool wants_seeds(const Entry& entry) const {
    const TestRecord& record = entry.record;
    const Round& round = entry.round;
    const bool has_failed_enough = round.failures >= kEnoughFailures && !plan_.has_seed_limit;
    if (!round.has_passed && entry.seeds_to_give_up() <= 0) return false;
    // An inconclusive seed is as a rule an expensive one, and others like it would follow.
    return !round.waiting.empty() && !(record.is_skipped && record.runs == 0) && !record.gap &&
           !record.difference && !has_failed_enough;
  }

  // Until a seed has ended, nothing is known of the cost of others.
  bool is_ready(const Entry& entry) const {
    return wants_seeds(entry) &&
           !(entry.queued > 0 && (entry.record.runs == 0 || entry.record.unfinished));
  }

  // What `entry` may still take, if all tests that want seeds are to end with the same time.
  Duration share_of(const Entry& entry) const {
    Duration total = time_left() * plan_.search.hunt.workers;
    int64_t count = 0;
    for (const Entry& other : entries_) {
      if (!wants_seeds(other)) continue;
      total += other.record.time;
      ++count;
    }
    return std::max(total / std::max<int64_t>(count, 1) - entry.record.time, Duration::zero());
  }

  bool start_job() {
    if (start_keeping_failure()) return true;
    Entry* next = nullptr;
    for (Entry& entry : entries_) {
      if (is_ready(entry) && (next == nullptr || entry.had() < next->had())) next = &entry;
    }
    if (next == nullptr) return false;
    const runners::TestRunner* const runner = runners::runner_named(next->record.test.runner);
    const std::deque<Run> runs =
        runner != nullptr && runner->shares_start ? tests_beside(*next) : seeds_of(*next);
    const bool shares_start = runs.front().entry != runs.back().entry;
    Job& job = jobs_.emplace_back(runs, [&](const MessageSocket& parent) {
      const SuiteJob work(next->record.test, next->round.max_stall_ms, plan_, parent);
      if (!shares_start) return work.run_seeds({runs.front().seed, runs.size()});
      std::vector<const SuiteTest*> tests;
      for (const Run& run : runs) tests.push_back(&run.entry->record.test);
      work.run_tests(tests, runs.front().seed);
    });
    job.is_starting = shares_start;
    job.turn = kShortestTurn;
    if (plan_.search.hunt.time)
      job.turn =
          std::max(share_of(*next), std::min<Duration>(job.turn, *plan_.search.hunt.time / 4));
    for (const Run& run : runs) {
      run.entry->round.waiting.take(run.seed);
      ++run.entry->queued;
    }
    return true;
  }

  // Consecutive seeds of one test.
  std::deque<Run> seeds_of(Entry& entry) const {
    const Round& round = entry.round;
    const uint64_t first = round.waiting.next_from(0);
    const uint64_t batches = kUsualJobTime / (entry.cost() * kSeedsOfBatch + 1ms);
    uint64_t count = kSeedsOfBatch - (first - 1) % kSeedsOfBatch + batches / 2 * kSeedsOfBatch;
    // A test that has only failed so far may need no more than a few seeds.
    if (!round.has_passed) count = entry.seeds_to_give_up();
    if (plan_.search.hunt.time)
      count = std::min<uint64_t>(
          count, std::max(share_of(entry), kUsualJobTime / 10) / (entry.cost() + 1ms));
    std::deque<Run> runs{{&entry, first}};
    while (entry.record.runs > 0 && runs.size() < count &&
           round.waiting.contains(first + runs.size()))
      runs.push_back({&entry, first + runs.size()});
    return runs;
  }

  // One seed of `entry`, and of the tests that can share its start. Under --time, those that have
  // had much more than `entry` sit this seed out.
  std::deque<Run> tests_beside(Entry& entry) {
    const SuiteTest& test = entry.record.test;
    const bool is_first = entry.record.runs == 0;
    const uint64_t seed = entry.round.waiting.next_from(is_first ? 0 : next_seed_);
    next_seed_ = std::max(next_seed_, seed + 1);
    std::deque<Run> runs;
    for (Entry& other : entries_) {
      // A test whose first seed is under way would otherwise need a start of its own for this one.
      const bool is_due = plan_.search.hunt.time ? is_ready(other) && other.had() <= 2 * entry.had()
                                                 : wants_seeds(other);
      if (is_due && other.round.waiting.contains(seed) &&
          other.round.max_stall_ms == entry.round.max_stall_ms &&
          other.record.test.command == test.command &&
          other.record.test.directory == test.directory)
        runs.push_back({&other, seed});
    }
    std::ranges::stable_sort(
        runs, {}, [](const Run& run) { return std::pair(run.entry->last_turn, run.entry->had()); });
    const size_t share =
        std::max(entries_.size() / plan_.search.hunt.workers + 1, kMinTestsOfFirstJob);
    if (is_first) runs.resize(std::min(runs.size(), share));
    return runs;
  }

  void start_explanation(Entry& entry, TestFailure& failure) {
    const TestRecord& record = entry.record;
    const SuiteTest& test = failure.call ? *failure.call : record.test;
    const uint64_t seeds_per_failure =
        failure.call ? record.runs_together / std::max<uint64_t>(record.failures_together, 1)
                     : record.runs / failure.seeds.size();
    const auto explain = [&](const MessageSocket& parent) {
      SuiteJob(test, failure.max_stall_ms, plan_, parent)
          .explain(failure, record.passes > 0, seeds_per_failure,
                   reproducer_path_of(test, failure, plan_), context_);
    };
    jobs_.emplace_back(std::deque<Run>{{&entry, failure.lowest.seed}}, explain).explained =
        &failure;
  }

  // Blocks for a short time. Returns a job that has a message or has ended, or else the end.
  Jobs::iterator wait_for_job() {
    std::vector<const WorkerProcess*> workers;
    for (const Job& job : jobs_) workers.push_back(&job.process);
    const auto until = SuiteClock::now() + 50ms;
    const auto ready = wait_for_any(workers, [&] { return SuiteClock::now() >= until; });
    return std::next(jobs_.begin(), static_cast<ptrdiff_t>(ready.value_or(jobs_.size())));
  }

  void take_seed_report(Jobs::iterator job) {
    const std::optional<std::string> text = job->process.socket().receive();
    const SeedReport report =
        text ? parse_seed_report(*text) : SeedReport{SeedReport::Kind::kGap, "its worker has died"};
    charge(*job);
    job->is_starting = false;
    if (report.kind == SeedReport::Kind::kStart) {
      if (!report.message.empty() && obstacles_.insert(report.message).second)
        context_.warn("the runner starts anew for each test, for lack of a snapshot: " +
                      report.message);
      return;
    }
    const Run run = job->runs.front();
    job->runs.pop_front();
    --run.entry->queued;
    count(run, report);
    if (!text || job->runs.empty()) job->process.finish();
    if (!text || job->runs.empty() ||
        (run.entry->record.gap && job->runs.front().entry == run.entry))
      end_job(job);
  }

  static void count(const Run& run, const SeedReport& report) {
    TestRecord& record = run.entry->record;
    Round& round = run.entry->round;
    const bool is_below_margin = round.max_stall_ms > 0;
    if (record.unfinished && record.unfinished->seed == run.seed) record.unfinished.reset();
    run.entry->is_sequential &= report.is_sequential;
    switch (report.kind) {
      case SeedReport::Kind::kStart: return;
      case SeedReport::Kind::kSkip: record.is_skipped = true; return;
      case SeedReport::Kind::kDifference:
        keep_lowest(record.difference, {run.seed, report.message});
        break;
      case SeedReport::Kind::kGap: keep_lowest(record.gap, {run.seed, report.message}); break;
      case SeedReport::Kind::kPass:
        round.has_passed = true;
        record.passes += is_below_margin ? 0 : 1;
        break;
      case SeedReport::Kind::kFailure:
        ++round.failures;
        if (!is_below_margin) record.failing_seeds.push_back(run.seed);
        add_failure(record, report, run.seed, round.max_stall_ms);
    }
    ++(is_below_margin ? record.runs_below_margin : record.runs);
  }

  // All tests of a job pay for the start that they share.
  static void charge(Job& job) {
    const auto now = SuiteClock::now();
    const int64_t payers = std::min<int64_t>(std::ssize(job.runs), job.is_starting ? INT64_MAX : 1);
    for (int64_t i = 0; i < payers; ++i)
      job.runs[i].entry->record.time += (now - job.seed_began) / payers;
    job.seed_began = now;
    job.usage = UsageClock(job.usage.period());
  }

  void end_late_jobs() {
    for (auto next = jobs_.begin(); next != jobs_.end();) {
      const auto job = next++;
      if (job->kept) continue;  // it repeats a run that has ended
      Entry& entry = *job->runs.front().entry;
      const uint64_t seed = job->runs.front().seed;
      if (job->usage.is_due()) job->usage.add(usage_of_trees({job->process.pid()}));
      if (job->usage.used() > plan_.search.hunt.run_timeout) {
        keep_lowest(entry.record.gap,
                    {seed, fmt::format("the run was still going after {} (--run-timeout)",
                                       real_time_text(plan_.search.hunt.run_timeout))});
        end_job(job);
        continue;
      }
      const Duration time = SuiteClock::now() - job->seed_began;
      const Duration usual = entry.record.runs > 0 ? entry.cost() : Duration();
      if (job->is_starting ||
          time <= std::max(job->turn, std::max(usual, entry.last_turn) * kGrowthOfTurn) ||
          (time_left() > Duration::zero() && !is_in_the_way(*job)))
        continue;
      entry.last_turn = time;
      entry.record.unfinished = {seed, "the run did not end within " + real_time_text(time)};
      end_job(job);
    }
  }

  // True if another test is waiting for a worker, or under --time for this job.
  bool is_in_the_way(const Job& job) const {
    const Entry& entry = *job.runs.front().entry;
    const auto comes_first = [&](const Entry& other) {
      return &other != &entry && other.last_turn <= entry.last_turn;
    };
    return (plan_.search.hunt.time && job.runs.size() > 1 && comes_first(*job.runs[1].entry)) ||
           std::ranges::any_of(entries_, [&](const Entry& other) {
             return other.queued == 0 && wants_seeds(other) && comes_first(other);
           });
  }

  void end_job(Jobs::iterator job) {
    charge(*job);
    for (const Run& run : job->runs) {
      run.entry->round.waiting.put_back(run.seed);
      --run.entry->queued;
    }
    jobs_.erase(job);
  }

  void show_progress_of_seeds() {
    size_t begun = 0;
    size_t failing = 0;
    uint64_t runs = 0;
    for (const Entry& entry : entries_) {
      begun += entry.record.runs > 0 || entry.record.is_skipped ? 1 : 0;
      failing += entry.record.failures.empty() ? 0 : 1;
      runs += entry.record.runs + entry.record.runs_below_margin;
    }
    std::string line = fmt::format("[{}/{} tests] {} failing · {}", begun, entries_.size(), failing,
                                   count_text(runs, "seed"));
    if (plan_.search.hunt.time)
      line += " · ETA " + duration_text(std::chrono::ceil<std::chrono::seconds>(time_left()));
    const auto oldest = std::ranges::min_element(jobs_, {}, &Job::seed_began);
    if (const Duration time = SuiteClock::now() - oldest->seed_began; time > kSlowSeed) {
      line += fmt::format(
          " · {} for {}",
          oldest->is_starting
              ? "starting"
              : cut(plain(oldest->runs.front().entry->record.test.name), kColumnsOfName),
          duration_text(std::chrono::floor<std::chrono::seconds>(time)));
    }
    progress_->show(line);
  }

  const SuitePlan& plan_;
  const DriverContext& context_;
  std::unique_ptr<ProgressDisplay> progress_;
  std::vector<TestRecord>& records_;
  BatchHunt batches_;
  SuiteClock::time_point begin_ = SuiteClock::now();  // moves on while failures are explained
  bool has_explained_ = false;
  uint64_t next_seed_ = 0;           // above those of all shared starts so far
  std::set<std::string> obstacles_;  // to snapshots, of which the user knows
  std::vector<Entry> entries_;
  Jobs jobs_;
};

}  // namespace

BatchSummary hunt_in_suite(const SuitePlan& plan, const DriverContext& context,
                           std::vector<TestRecord>& records) {
  return SuiteHunt(plan, context, records).hunt();
}

}  // namespace seedbed
