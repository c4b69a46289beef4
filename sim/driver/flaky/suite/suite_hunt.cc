// Invariants:
//   1. A free worker goes to the test that has had the least time, so every test gets its first
//      seed before any gets a second.
//   2. Each seed of a test is either waiting, in one job, or counted once.
//   3. A seed that outlasts its turn is ended, and waits again with a longer turn.
#include "sim/driver/flaky/suite/suite_hunt.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <list>
#include <map>
#include <optional>

#include "sim/child/usage_clock.h"
#include "sim/core/hash.h"
#include "sim/driver/files/reproducer_files.h"
#include "sim/driver/flaky/suite/jobs.h"
#include "sim/explore/worker_process.h"
#include "sim/report/text.h"

namespace seedbed {
namespace {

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

std::string real_time_text(Duration time) {
  return fmt::format("{:.1f} s", std::chrono::duration<double>(time).count());
}

// The hash tells apart the names that differ only in what a file's name leaves out.
std::string reproducer_name_of(const SuiteTest& test) {
  constexpr size_t kMaxLength = 80;
  std::string name = test.name.substr(0, kMaxLength);
  std::ranges::replace_if(
      name, [](unsigned char c) { return std::isalnum(c) == 0; }, '_');
  uint64_t hash = hash_bytes(test.directory.native());
  for (const std::string& word : test.command) hash = mix(hash, hash_bytes(word));
  return fmt::format("{}-{:06x}{}", name, hash & 0xffffff, kReproducerSuffix);
}

void keep_lowest(std::optional<SeedFinding>& kept, const SeedFinding& found) {
  if (!kept || found.seed < kept->seed) kept = found;
}

class SuiteHunt {
 public:
  SuiteHunt(const SuitePlan& plan, const DriverContext& context, std::vector<TestRecord>& records)
      : plan_(plan), context_(context), progress_(context.make_display()) {
    for (TestRecord& record : records) {
      if (record.test.listing_error.empty())
        entries_.push_back({record, {{plan.search.hunt.first_seed, plan.search.hunt.seeds}}});
    }
  }

  void run_seeds() {
    while (!context_.interrupted() && time_left() > Duration::zero()) {
      while (jobs_.size() < plan_.search.hunt.workers && start_seeds()) {
      }
      if (jobs_.empty()) return;
      show_progress_of_seeds();
      if (const auto job = wait_for_job(); job != jobs_.end()) take_seed_report(job);
      end_late_jobs();
    }
    while (!jobs_.empty()) end_job(jobs_.begin());
  }

  void explain_failures() {
    std::vector<Entry*> failing;
    for (Entry& entry : entries_) {
      if (entry.record.failure && !entry.record.difference) failing.push_back(&entry);
    }
    for (size_t next = 0; !context_.interrupted() && (next < failing.size() || !jobs_.empty());) {
      while (next < failing.size() && jobs_.size() < plan_.search.hunt.workers)
        start_explanation(*failing[next++]);
      progress_->show(
          fmt::format("[{}/{} failures] shrinking", next - jobs_.size(), failing.size()));
      const auto job = wait_for_job();
      if (job == jobs_.end()) continue;
      if (const auto text = job->process.socket().receive())
        apply_explanation(*text, job->entry.record);
      job->process.finish();
      jobs_.erase(job);
    }
  }

 private:
  struct Entry {
    TestRecord& record;
    std::map<uint64_t, uint64_t> waiting;  // the lengths of ranges of seeds, by their first seeds
    size_t jobs = 0;
    Duration expected{};   // what its jobs will take
    Duration last_turn{};  // the longest that a seed has used up
  };
  struct Job {
    Job(Entry& owner, const WorkerProcess::Work& work) : entry(owner), process(work) {}

    Entry& entry;
    WorkerProcess process;
    SeedSlice seeds;  // that it has yet to report
    bool has_reported = false;
    Duration expected{};
    Duration turn{};
    SuiteClock::time_point seed_began = SuiteClock::now();
    UsageClock usage{std::chrono::milliseconds(200)};  // of that seed
  };
  using Jobs = std::list<Job>;

  Duration time_left() const {
    return plan_.search.hunt.time ? *plan_.search.hunt.time - (SuiteClock::now() - begin_)
                                  : Duration::max();
  }

  bool wants_seeds(const Entry& entry) const {
    const TestRecord& record = entry.record;
    const bool has_failed_enough = record.failing_seeds.size() >= kEnoughFailures &&
                                   (record.passes == 0 || !plan_.has_seed_limit);
    // An inconclusive seed is as a rule an expensive one, and others like it would follow.
    return !entry.waiting.empty() && !record.is_skipped && !record.gap && !record.difference &&
           !has_failed_enough;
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
    return std::max(total / count - entry.record.time, Duration::zero());
  }

  bool start_seeds() {
    Entry* next = nullptr;
    const auto had = [](const Entry& entry) { return entry.record.time + entry.expected; };
    for (Entry& entry : entries_) {
      // Until a seed has ended, nothing is known of the cost of others.
      const bool is_waiting = entry.jobs > 0 && (entry.record.runs == 0 || entry.record.unfinished);
      if (wants_seeds(entry) && !is_waiting && (next == nullptr || had(entry) < had(*next)))
        next = &entry;
    }
    if (next != nullptr) start_seeds_of(*next);
    return next != nullptr;
  }

  void start_seeds_of(Entry& entry) {
    const TestRecord& record = entry.record;
    const bool is_first = record.runs == 0;
    const Duration cost = is_first ? Duration() : record.time / static_cast<int64_t>(record.runs);
    Duration turn = kShortestTurn;
    std::optional<std::chrono::milliseconds> time;
    if (plan_.search.hunt.time) {
      const Duration share = share_of(entry);
      turn = std::max(share, std::min<Duration>(turn, *plan_.search.hunt.time / 4));
      time = std::chrono::ceil<std::chrono::milliseconds>(std::max(share, kUsualJobTime / 10));
    }
    const auto [first, waiting] = *entry.waiting.begin();
    entry.waiting.erase(first);
    SeedSlice seeds{.first = first, .count = 1};
    if (!is_first) {
      // A test that has only failed so far may need no more than a few seeds.
      const uint64_t batches =
          record.passes == 0 ? 0 : kUsualJobTime / (cost * kSeedsOfBatch + 1ms);
      seeds.count = kSeedsOfBatch - (first - 1) % kSeedsOfBatch + batches / 2 * kSeedsOfBatch;
      if (record.passes == 0) seeds.count = kEnoughFailures - record.runs % kEnoughFailures;
      seeds.count = std::min(seeds.count, waiting);
    }
    if (seeds.count < waiting) entry.waiting[first + seeds.count] = waiting - seeds.count;
    Job& job = jobs_.emplace_back(entry, [&](const MessageSocket& parent) {
      const SuiteJob work(record.test, plan_, context_, parent);
      is_first ? work.run_first_seed(seeds.first) : work.run_seeds(seeds, time);
    });
    job.seeds = seeds;
    job.expected = cost * static_cast<int64_t>(seeds.count);
    job.turn = std::max({turn, cost * kGrowthOfTurn, entry.last_turn * kGrowthOfTurn});
    ++entry.jobs;
    entry.expected += job.expected;
  }

  void start_explanation(Entry& entry) {
    const TestRecord& record = entry.record;
    jobs_.emplace_back(entry, [&](const MessageSocket& parent) {
      SuiteJob(record.test, plan_, context_, parent)
          .explain(record.failure->seed, plan_.folder / reproducer_name_of(record.test));
    });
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
    TestRecord& record = job->entry.record;
    const std::optional<std::string> text = job->process.socket().receive();
    if (!text) {
      if (!job->has_reported) keep_lowest(record.gap, {job->seeds.first, "its worker has died"});
      job->process.finish();
      return end_job(job);
    }
    const SeedReport report = parse_seed_report(*text);
    const SeedFinding found{job->seeds.first, report.message};
    if (record.unfinished && record.unfinished->seed == found.seed) record.unfinished.reset();
    switch (report.kind) {
      case SeedReport::Kind::kPass: ++record.passes; break;
      case SeedReport::Kind::kSkip: record.is_skipped = true; break;
      case SeedReport::Kind::kDifference: keep_lowest(record.difference, found); break;
      case SeedReport::Kind::kGap: keep_lowest(record.gap, found); break;
      case SeedReport::Kind::kFailure:
        record.failing_seeds.push_back(found.seed);
        keep_lowest(record.failure, found);
    }
    record.runs += record.is_skipped ? 0 : 1;
    job->seeds = {found.seed + 1, std::max<uint64_t>(job->seeds.count, 1) - 1};
    job->has_reported = true;
    charge(*job);
    if (record.gap && job->seeds.count > 0) end_job(job);
  }

  static void charge(Job& job) {
    const auto now = SuiteClock::now();
    job.entry.record.time += now - job.seed_began;
    job.seed_began = now;
    job.usage = UsageClock(job.usage.period());
  }

  void end_late_jobs() {
    for (auto next = jobs_.begin(); next != jobs_.end();) {
      const auto job = next++;
      if (job->seeds.count == 0) continue;
      Entry& entry = job->entry;
      if (job->usage.is_due()) job->usage.add(usage_of_trees({job->process.pid()}));
      if (job->usage.used() > plan_.search.hunt.run_timeout) {
        keep_lowest(
            entry.record.gap,
            {job->seeds.first, fmt::format("the run was still going after {} (--run-timeout)",
                                           real_time_text(plan_.search.hunt.run_timeout))});
        end_job(job);
      } else if (SuiteClock::now() - job->seed_began > job->turn && is_in_the_way(entry)) {
        entry.last_turn = SuiteClock::now() - job->seed_began;
        note_unfinished(*job);
        end_job(job);
      } else if (time_left() <= Duration::zero() &&
                 SuiteClock::now() - job->seed_began > job->turn) {
        note_unfinished(*job);
      }
    }
  }

  static void note_unfinished(const Job& job) {
    job.entry.record.unfinished = {job.seeds.first,
                                   fmt::format("the run did not end within {}",
                                               real_time_text(SuiteClock::now() - job.seed_began))};
  }

  // True if another test is waiting for a worker.
  bool is_in_the_way(const Entry& entry) const {
    return std::ranges::any_of(entries_, [&](const Entry& other) {
      return &other != &entry && other.jobs == 0 && wants_seeds(other) &&
             other.last_turn <= entry.last_turn;
    });
  }

  void end_job(Jobs::iterator job) {
    Entry& entry = job->entry;
    charge(*job);
    if (job->seeds.count > 0) entry.waiting[job->seeds.first] = job->seeds.count;
    --entry.jobs;
    entry.expected -= job->expected;
    jobs_.erase(job);
  }

  void show_progress_of_seeds() {
    size_t begun = 0;
    size_t failing = 0;
    uint64_t runs = 0;
    for (const Entry& entry : entries_) {
      begun += entry.record.runs > 0 || entry.record.is_skipped ? 1 : 0;
      failing += entry.record.failure ? 1 : 0;
      runs += entry.record.runs;
    }
    std::string line = fmt::format("[{}/{} tests] {} failing · {}", begun, entries_.size(), failing,
                                   count_text(runs, "seed"));
    if (plan_.search.hunt.time)
      line += " · ETA " + duration_text(std::chrono::ceil<std::chrono::seconds>(time_left()));
    const auto oldest = std::ranges::min_element(jobs_, {}, &Job::seed_began);
    if (const Duration time = SuiteClock::now() - oldest->seed_began; time > kSlowSeed) {
      line +=
          fmt::format(" · {} for {}", cut(plain(oldest->entry.record.test.name), kColumnsOfName),
                      duration_text(std::chrono::floor<std::chrono::seconds>(time)));
    }
    progress_->show(line);
  }

  const SuitePlan& plan_;
  const DriverContext& context_;
  std::unique_ptr<ProgressDisplay> progress_;
  const SuiteClock::time_point begin_ = SuiteClock::now();
  std::vector<Entry> entries_;
  Jobs jobs_;
};

}  // namespace

void hunt_in_suite(const SuitePlan& plan, const DriverContext& context,
                   std::vector<TestRecord>& records) {
  SuiteHunt hunt(plan, context, records);
  hunt.run_seeds();
  hunt.explain_failures();
}

}  // namespace seedbed
