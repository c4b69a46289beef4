// Invariants:
//   1. The first run of a batch has no stalls, and the order of the user's command.
//   2. No record gets another command while a search may still be forked.
#include "sim/driver/flaky/suite/batch_hunt.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sim/driver/flaky/worker_json.h"
#include "sim/os/process/usage_clock.h"
#include "sim/report/text.h"

namespace seedbed {
namespace {

using runners::TestEnd;

// A batch runs with at least the number of seeds divided by this constant.
constexpr uint64_t kShareOfSeeds = 5;
// A batch gets further seeds within the time that its tests took alone, divided by this constant.
constexpr int64_t kShareOfTime = 12;
// The tests of a small suite take little time alone, which would leave few orders to try.
constexpr Duration kTimeForOrdersOfSeed = std::chrono::milliseconds(100);

WorkerJson json_of_fewest(const FewestTests& found) {
  return {found.test,
          found.others,
          found.run.seed,
          found.run.order.seed,
          found.run.order.shuffles,
          found.run.has_stalls,
          found.report ? to_message(*found.report) : "",
          found.is_complete};
}

FewestTests fewest_in_json(const WorkerJson& json) {
  const auto report = json.at(6).get<std::string>();
  return {json.at(0).get<size_t>(),
          json.at(1).get<TestNumbers>(),
          {json.at(2).get<uint64_t>(),
           {json.at(3).get<uint64_t>(), json.at(4).get<bool>()},
           json.at(5).get<bool>()},
          report.empty() ? std::nullopt : std::optional(parse_seed_report(report)),
          json.at(7).get<bool>()};
}

}  // namespace

BatchHunt::BatchHunt(const SuitePlan& plan, const DriverContext& context, ProgressDisplay& progress,
                     std::vector<TestRecord>& records)
    : plan_(plan), context_(context), progress_(progress), records_(records) {}

BatchRun BatchHunt::run_numbered(uint64_t number) const {
  const uint64_t first = plan_.search.hunt.first_seed;
  return {.seed = first + std::max<uint64_t>(number, 1) - 1,
          .order = {.seed = first + number + 1, .shuffles = plan_.shuffles && number > 0},
          .has_stalls = number > 0};
}

uint64_t BatchHunt::certain_runs() const {
  return plan_.search.hunt.seeds / (plan_.shuffles ? 1 : kShareOfSeeds);
}

runners::SuiteTest BatchHunt::call_of(const Batch& batch, const BatchRun& run) const {
  if (batch.is_whole) return whole_batch(*batch.tests, run.order);
  return call_of_tests(records_, batch.members.front(),
                       {batch.members.begin() + 1, batch.members.end()}, run);
}

void BatchHunt::form_batches() {
  std::map<const runners::TestBatch*, size_t> positions;
  for (size_t i = 0; i < records_.size(); ++i) {
    const TestRecord& record = records_[i];
    for (const auto& tests : {record.test.batch, record.test.outer_batch}) {
      if (tests == nullptr || record.test.is_skipped) continue;
      const auto [position, is_new] = positions.try_emplace(tests.get(), batches_.size());
      if (is_new) batches_.push_back({.tests = tests, .is_outer = tests != record.test.batch});
      Batch& batch = batches_[position->second];
      const bool is_left_out = record.gap || record.unfinished;
      batch.is_whole &= !is_left_out;
      if (!is_left_out) batch.members.push_back(i);
    }
  }
  std::erase_if(batches_, [&](const Batch& batch) {
    return batch.members.size() < 2 ||
           std::ranges::none_of(batch.members, [&](size_t i) { return records_[i].is_of_shard; });
  });
}

void BatchHunt::run_seeds(std::optional<Duration> time) {
  if (plan_.runs_together) form_batches();
  if (batches_.empty()) return;
  if (plan_.shuffles && !batches_.front().tests->can_shuffle)
    context_.warn("--shuffle has no effect, because this test runner has only one order");

  const size_t workers = plan_.search.hunt.workers;
  const uint64_t parts =
      std::clamp<uint64_t>(workers / batches_.size(), 1, time ? workers : certain_runs() + 1);
  const auto rounds = static_cast<int64_t>((batches_.size() * parts + workers - 1) / workers);
  std::vector<WorkerTask> tasks;
  for (Batch& batch : batches_) {
    for (uint64_t part = 0; part < parts; ++part)
      tasks.push_back(
          task_of_seeds(batch, part, parts, time ? std::optional(*time / rounds) : time));
  }
  // A run that is under way may take as long again.
  const Duration begin = coarse_real_time();
  run_tasks(tasks, {workers, plan_.search.hunt.run_timeout, [&](size_t /*ended*/) {
                      progress_.show("the tests together: " + count_text(summary_.runs, "run"));
                      return context_.interrupted() ||
                             (time && coarse_real_time() - begin > 2 * *time);
                    }});
  for (Batch& batch : batches_) {
    if (batch.passes.empty() && batch.failures.empty() && !batch.nameless_failure &&
        std::ranges::none_of(batch.members, [&](size_t i) { return records_[i].is_skipped; }))
      note_gap(batch, time ? "no run has ended in its share of --time" : "no run has had a result");
  }
}

// The task makes each `parts`-th run of the batch.
WorkerTask BatchHunt::task_of_seeds(Batch& batch, uint64_t part, uint64_t parts,
                                    std::optional<Duration> time) {
  const uint64_t seeds = plan_.search.hunt.seeds;
  const uint64_t certain = time ? 0 : certain_runs();
  Duration alone{};
  for (const size_t i : batch.members) alone += records_[i].time;
  const Duration for_orders =
      batch.tests->varies && !time
          ? kTimeForOrdersOfSeed * static_cast<int64_t>(seeds) / std::ssize(batches_)
          : Duration();
  const Duration budget = time.value_or(std::max<Duration>(alone / kShareOfTime, for_orders) /
                                        static_cast<int64_t>(parts));
  const auto work = [=, this, &batch](const MessageSocket& parent) {
    const Duration begin = coarse_real_time();
    Duration last{};
    bool has_kept = false;
    for (uint64_t number = part; number <= seeds; number += parts) {
      const Duration now = coarse_real_time();
      if (number > certain && now - begin + last > budget) return;
      const BatchRun run = run_numbered(number);
      const BatchOutcome outcome = run_batch(call_of(batch, run), run, plan_);
      const bool keeps = !has_kept && shows_new_failure(batch, outcome);
      has_kept |= keeps;
      parent.send(to_message(
          WorkerJson{number, to_message(outcome.report), result_lines_of(outcome.results),
                     keeps ? keep_run(batch, run, outcome.report, parent) : ""}));
      if (outcome.report.kind == SeedReport::Kind::kGap || !outcome.results.is_known) return;
      last = coarse_real_time() - now;
    }
  };
  const auto take = [this, &batch](const std::string& text) {
    const WorkerJson json = WorkerJson::parse(text);
    if (const auto file = json.at(3).get<std::string>(); !file.empty())
      first_reproducers_.insert(file);
    count(batch, run_numbered(json.at(0).get<uint64_t>()),
          {parse_seed_report(json.at(1).get<std::string>()),
           runners::read_result_lines(json.at(2).get<std::string>())});
  };
  const auto note_loss = [=, this, &batch] {
    // Under --time, the last run is often cut short.
    if (!time) note_gap(batch, "a run has exceeded --run-timeout, or its worker has died");
  };
  return {work, take, note_loss};
}

// True unless the tests that have failed are known to fail alone too.
bool BatchHunt::shows_new_failure(const Batch& batch, const BatchOutcome& outcome) const {
  if (outcome.report.kind != SeedReport::Kind::kFailure) return false;
  return outcome.results.first_failure() == nullptr ||
         std::ranges::any_of(batch.members, [&](size_t i) {
           return records_[i].failures.empty() &&
                  end_in_batch(records_[i].test, outcome.results) == TestEnd::kFailed;
         });
}

std::string BatchHunt::keep_run(const Batch& batch, const BatchRun& run, const SeedReport& report,
                                const MessageSocket& parent) const {
  // A later build finds the tests again by their names.
  runners::SuiteTest call = call_of_tests(records_, batch.members.back(),
                                          {batch.members.begin(), batch.members.end() - 1}, run);
  const runners::SuiteTest whole = call_of(batch, run);
  call.command = whole.command;
  call.directory = whole.directory;
  call.id = whole.id;
  SuiteJob job(call, 0, plan_, parent);
  job.name_as(batch.tests->name + " (tests together)");
  call.name = "together";
  return job.keep(run.seed, reproducer_path_of(call, {.identity = report.identity}, plan_),
                  context_);
}

void BatchHunt::withdraw_first_reproducers() {
  for (const std::string& file : first_reproducers_) {
    if (context_.interrupted()) {
      summary_.warnings.push_back("tests have failed together, and this file repeats that: " +
                                  file);
      summary_.needs_binaries = true;
    } else {
      plan_.search.kept.withdraw(file);
    }
  }
}

void BatchHunt::count(Batch& batch, const BatchRun& run, const BatchOutcome& outcome) {
  ++summary_.runs;
  std::map<std::string, TestEnd> ends;
  for (const runners::TestResult& result : outcome.results.tests)
    ends[result.id] = std::max(ends[result.id], result.end);
  // The workers' messages come in any order.
  const auto is_earlier = [&](const BatchRun& known) { return run.order.seed < known.order.seed; };
  for (const size_t i : batch.members) {
    const runners::SuiteTest& test = records_[i].test;
    const TestEnd end =
        std::max(ends[test.id_in_batch],
                 ends[runners::id_in_outer_batch(test.batch->name, test.id_in_batch)]);
    records_[i].runs_together += end >= TestEnd::kPassed ? 1 : 0;
    records_[i].failures_together += end == TestEnd::kFailed ? 1 : 0;
    if (end == TestEnd::kPassed && (!batch.passes.contains(i) || is_earlier(batch.passes[i])))
      batch.passes[i] = run;
    if (end == TestEnd::kFailed &&
        (!batch.failures.contains(i) || is_earlier(batch.failures[i].run)))
      batch.failures[i] = {run, outcome.report};
  }
  if (outcome.results.first_failure() != nullptr) return;
  if (outcome.report.kind == SeedReport::Kind::kGap) note_gap(batch, outcome.report.message);
  if (outcome.report.kind == SeedReport::Kind::kFailure &&
      (!batch.nameless_failure || is_earlier(batch.nameless_failure->run)))
    batch.nameless_failure = {run, outcome.report};
}

void BatchHunt::note_gap(Batch& batch, const std::string& cause) {
  if (context_.interrupted() || std::exchange(batch.is_reported, true)) return;
  summary_.unjudged.push_back({batch.tests->name, cause});
}

TestNumbers BatchHunt::compare_with_tests_alone() {
  std::vector<WorkerTask> tasks;
  for (Batch& batch : batches_) {
    if (batch.is_outer) leave_failures_to_own_batches(batch);
    add_searches(batch, tasks);
  }
  const Duration silence = plan_.search.hunt.run_timeout + plan_.search.shrink_time.length;
  run_tasks(tasks,
            {plan_.search.hunt.workers, silence, [&](size_t ended) {
               progress_.show(fmt::format("[{}/{} tests] looking for the other tests that matter",
                                          ended, tasks.size()));
               return context_.interrupted();
             }});
  TestNumbers completed;
  for (auto& [test, call] : completed_) {
    TestRecord& record = records_[test];
    if (std::ranges::any_of(record.failures, &TestFailure::needs_others)) continue;
    for (const TestFailure& failure : record.failures)
      plan_.search.kept.withdraw(failure.reproducer);
    record = {.test = std::move(call),
              .runs = 1,
              .passes = 1,
              .time = record.time,
              .runs_together = record.runs_together,
              .needs = record.needs};
    completed.push_back(test);
  }
  return completed;
}

FewestTests BatchHunt::unshrunk(const Batch& batch, size_t test, const BatchRun& run) {
  FewestTests all{.test = test, .others = batch.members, .run = run, .is_complete = false};
  std::erase(all.others, test);
  return all;
}

// Null if the test is the only one of its batch.
const BatchHunt::Batch* BatchHunt::own_batch_of(size_t test) const {
  const auto found = std::ranges::find(batches_, records_[test].test.batch, &Batch::tests);
  return found == batches_.end() ? nullptr : &*found;
}

// A search within a test's own batch takes less time. `outer` keeps what only its runs have shown.
void BatchHunt::leave_failures_to_own_batches(Batch& outer) const {
  for (const size_t test : outer.members) {
    const Batch* const own = own_batch_of(test);
    if (own == nullptr) continue;
    if (own->passes.contains(test)) outer.passes.erase(test);
    if (own->failures.contains(test)) outer.failures.erase(test);
    if (own->nameless_failure) outer.nameless_failure.reset();
  }
}

void BatchHunt::add_searches(Batch& batch, std::vector<WorkerTask>& tasks) {
  size_t victims = 0;
  for (const size_t i : batch.members) {
    const TestRecord& record = records_[i];
    if (!record.is_of_shard) continue;
    const bool never_passes = record.passes == 0 && !record.failures.empty();
    if (never_passes && batch.passes.contains(i)) {
      tasks.push_back(task_of_search(
          batch, batch.passes[i], [i](BatchSearch& search) { return search.find_needs(i); },
          [this, &batch](const auto& found) {
            if (found) apply_needs(batch, *found);
          },
          std::nullopt));
    }
    if (never_passes || !batch.failures.contains(i)) continue;
    const Failing& first = batch.failures[i];
    // In the same order, the run without stalls has shown that the failure needs them.
    if (!record.failures.empty() && first.run.has_stalls && !batch.tests->varies && !plan_.shuffles)
      continue;
    if (record.failures.empty() && ++victims > kMaxExplainedFailures) {
      add_failure(batch, unshrunk(batch, i, first.run), first);
      records_[i].failures.back().is_explained = true;
      continue;
    }
    tasks.push_back(task_of_search(
        batch, first.run, [i](BatchSearch& search) { return search.find_culprits(i); },
        [this, &batch, &first](const auto& found) {
          if (found) add_failure(batch, *found, first);
        },
        record.failures.empty() ? std::optional(unshrunk(batch, i, first.run)) : std::nullopt));
  }
  if (!batch.nameless_failure) return;
  const Failing& first = *batch.nameless_failure;
  const auto take = [this, &batch, &first](const std::optional<FewestTests>& found) {
    // Many tests may only add up to the limit of one.
    if (!found || (first.report.is_limit && found->others.size() > 1))
      return note_gap(batch, first.report.message);
    if (!found->others.empty() || records_[found->test].failures.empty())
      add_failure(batch, *found, first);
  };
  tasks.push_back(task_of_search(
      batch, first.run,
      [&first](BatchSearch& search) { return search.find_tests_of_failure(first.report.identity); },
      take, unshrunk(batch, batch.members.back(), first.run)));
}

WorkerTask BatchHunt::task_of_search(const Batch& batch, const BatchRun& run, Search search,
                                     const Take& take,
                                     const std::optional<FewestTests>& if_lost) const {
  const auto work = [=, this, &batch](const MessageSocket& parent) {
    BatchSearch own(records_, batch.members, run, plan_);
    const std::optional<FewestTests> found = search(own);
    parent.send(to_message(found ? json_of_fewest(*found) : WorkerJson()));
  };
  return {work,
          [take](const std::string& text) {
            const WorkerJson json = WorkerJson::parse(text);
            take(json.is_null() ? std::nullopt : std::optional(fewest_in_json(json)));
          },
          [=] { take(if_lost); }};
}

void BatchHunt::add_failure(const Batch& batch, const FewestTests& found, const Failing& first) {
  const SeedReport& report = found.report ? *found.report : first.report;
  TestRecord& record = records_[found.test];
  runners::SuiteTest call = call_of_tests(records_, found.test, found.others, found.run);
  if (!found.report) {  // only the batch's own command is known to fail
    const runners::SuiteTest whole = call_of(batch, found.run);
    call.command = whole.command;
    call.directory = whole.directory;
    call.id = whole.id;
  }
  if (found.others.empty()) {
    ++record.runs;
    record.failing_seeds.push_back(found.run.seed);
  }
  record.is_of_shard = true;
  record.failures.push_back({.identity = report.identity,
                             .seeds = {found.run.seed},
                             .lowest = {found.run.seed, report.message},
                             .call = std::move(call),
                             .has_fewest_tests = found.is_complete});
}

// If the command itself may run the test before those that it needs, its failure is a true one.
void BatchHunt::apply_needs(const Batch& batch, const FewestTests& found) {
  TestRecord& record = records_[found.test];
  runners::SuiteTest call = call_of_tests(records_, found.test, found.others, found.run);
  record.needs = call.others;
  call.has_stalls = true;
  if (!batch.failures.contains(found.test) || !(batch.tests->varies || plan_.shuffles))
    completed_[found.test] = std::move(call);
}

}  // namespace seedbed
