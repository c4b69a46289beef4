#include "sim/report/migration_profile.h"

#include <gtest/gtest.h>

#include <string>
#include <utility>

#include "sim/core/check.h"
#include "sim/history/history.pb.h"
#include "sim/history/operation.h"
#include "sim/report/migration_chart.h"
#include "sim/world/migration_report.pb.h"

namespace seedbed {
namespace {

using Report = world::MigrationReport;
constexpr auto kBegun = Report::MILESTONE_BEGUN;
constexpr auto kPaused = Report::MILESTONE_WRITES_PAUSED;
constexpr auto kResumed = Report::MILESTONE_WRITES_RESUMED;
constexpr auto kCompleted = Report::MILESTONE_COMPLETED;
constexpr auto kRolledBack = Report::MILESTONE_ROLLED_BACK;

struct Reported {
  Report::Milestone milestone = Report::MILESTONE_NONE;
  std::string phase;
  uint64_t bytes = 0;
  std::string migration = "m";
  std::string component;
};

// Events of a run, given in their order.
class Events {
 public:
  explicit Events(MigrationProfiler::Options options = {}) : profiler_(std::move(options)) {}

  void report(Duration at, const Reported& what) {
    Report report;
    report.set_migration(what.migration);
    report.set_milestone(what.milestone);
    report.set_phase(what.phase);
    report.set_bytes_moved(what.bytes);
    const std::string name =
        (what.component.empty() ? "" : what.component + ":") + report.GetTypeName();
    emit(at, {.kind = EventKind::kProbe, .node = NodeId{1}, .name = name, .payload = &report});
  }
  uint64_t invoke(Duration at, const Operation& operation) {
    history::Operation payload;
    store(operation, &payload);
    emit(at, {.kind = EventKind::kInvoke,
              .node = NodeId{2},
              .id = ++operations_,
              .name = operation.function,
              .payload = &payload});
    return operations_;
  }
  void finish(Duration at, uint64_t id, Outcome outcome = Outcome::kOk) {
    emit(at, {.kind = EventKind::kReturn,
              .node = NodeId{2},
              .id = id,
              .value = static_cast<uint64_t>(outcome)});
  }
  void put(Duration at, Duration latency) {
    finish(at + latency, invoke(at, Operation::put("k", "v")));
  }
  MigrationProfile end(Duration at) {
    emit(at, {.kind = EventKind::kEnd});
    return profiler_.profile();
  }

 private:
  void emit(Duration at, TraceEvent event) {
    event.index = EventIndex{++events_};
    event.time = kStart + at;
    profiler_.on_event(event);
  }

  MigrationProfiler profiler_;
  uint64_t events_ = 0;
  uint64_t operations_ = 0;
};

std::string periods_of(const MigrationProfile& profile) {
  std::string periods;
  for (const TimedOperation& one : profile.operations) periods += to_string(one.period).front();
  return periods;
}

TEST(MigrationProfile, RepeatedReportsMoveNoMilestoneButTheirBytesCount) {
  Events events;
  events.report(10ms, {kBegun, "copy"});
  events.report(20ms, {.bytes = 100});
  events.report(25ms, {kBegun, "copy"});
  events.report(30ms, {kPaused, "cutover", 50});
  events.report(33ms, {kPaused, "copy", 7});
  events.report(38ms, {kResumed});
  events.report(39ms, {kResumed});
  events.report(40ms, {kCompleted});
  events.report(50ms, {kRolledBack, "late"});
  const OneMigration migration = events.end(90ms).migrations.at(0);
  EXPECT_EQ(to_string(migration.outcome), "completed");
  EXPECT_EQ(migration.time.length(), 30ms);
  EXPECT_EQ(migration.write_pause.value().length(), 8ms);
  EXPECT_EQ(migration.bytes_moved, 157u);
  ASSERT_EQ(migration.phases.size(), 2u);
  EXPECT_EQ(migration.phases[0].time.length(), 20ms);
  EXPECT_EQ(migration.phases[0].bytes_moved, 150u);
  EXPECT_EQ(migration.phases[1].time.length(), 10ms);
}

TEST(MigrationProfile, AnUnfinishedMigrationAndItsPauseLastUntilTheTraceEnds) {
  Events events;
  events.report(10ms, {kBegun, "copy"});
  events.report(30ms, {kPaused});
  const OneMigration migration = events.end(90ms).migrations.at(0);
  EXPECT_EQ(to_string(migration.outcome), "unfinished");
  EXPECT_EQ(migration.time.length(), 80ms);
  EXPECT_EQ(migration.phases.at(0).time.length(), 80ms);
  EXPECT_EQ(migration.write_pause.value().length(), 60ms);
}

TEST(MigrationProfile, ARollbackBeforeTheFenceHasNoPause) {
  Events events;
  events.report(10ms, {kBegun});
  events.report(20ms, {kResumed});
  events.report(30ms, {kRolledBack});
  const OneMigration migration = events.end(90ms).migrations.at(0);
  EXPECT_EQ(to_string(migration.outcome), "rolled_back");
  EXPECT_FALSE(migration.write_pause.has_value());
}

TEST(MigrationProfile, AnOperationIsDuringIfItOverlapsAnyMigration) {
  Events events;
  events.put(1ms, 9ms);  // ends in the instant in which the migration begins, but before it
  const uint64_t across_the_begin = events.invoke(10ms, Operation::get("k"));
  events.report(10ms, {.milestone = kBegun, .migration = "long"});
  events.finish(11ms, across_the_begin);
  events.report(12ms, {.milestone = kBegun, .migration = "short"});
  events.report(13ms, {.milestone = kCompleted, .migration = "short"});
  events.put(14ms, 1ms);
  const uint64_t across_the_end = events.invoke(19ms, Operation::get("k"));
  events.report(20ms, {.milestone = kCompleted, .migration = "long"});
  events.finish(21ms, across_the_end, Outcome::kInfo);
  events.put(22ms, 1ms);
  events.invoke(24ms, Operation::get("k"));  // never returns
  events.report(30ms, {.milestone = kBegun, .migration = "last"});
  const MigrationProfile profile = events.end(40ms);
  EXPECT_EQ(periods_of(profile), "bdddad");
  const PeriodProfile& reads_during = profile.periods.at(2);
  EXPECT_EQ(reads_during.operations, 3u);
  EXPECT_EQ(reads_during.ok, 1u);
  EXPECT_EQ(reads_during.longest, 1ms);
  EXPECT_FALSE(profile.periods.at(0).median.has_value()) << "there were no reads before";
}

TEST(MigrationProfile, PercentilesAreThoseOfThePeriod) {
  Events events;
  for (int i = 0; i <= 200; ++i) events.put(i * 1s, (200 - i) * 1ms);
  const PeriodProfile writes = events.end(300s).periods.at(1);
  EXPECT_EQ(writes.median, 100ms);
  EXPECT_EQ(writes.p99, 198ms);
  EXPECT_EQ(writes.longest, 200ms);
}

TEST(MigrationProfile, ATransactionWritesIfOneOfItsStepsDoes) {
  Events events;
  events.invoke(1ms, Operation::transaction({TransactionStep::read("x")}));
  events.invoke(
      1ms, Operation::transaction({TransactionStep::read("x"), TransactionStep::write("x", "1")}));
  events.invoke(1ms, {.function = "db:get"});
  const MigrationProfile profile = events.end(2ms);
  EXPECT_FALSE(profile.operations.at(0).writes);
  EXPECT_TRUE(profile.operations.at(1).writes);
  EXPECT_FALSE(profile.operations.at(2).writes);
}

TEST(MigrationProfile, ComponentsShareAMigrationUnlessEachBeginsIt) {
  Events events({.has_components = true});
  events.report(1ms, {.milestone = kBegun, .migration = "own", .component = "left"});
  events.report(2ms, {.milestone = kBegun, .migration = "own", .component = "right:group"});
  events.report(3ms, {.milestone = kBegun, .migration = "shared", .component = "left"});
  events.report(4ms, {.milestone = kCompleted, .migration = "shared", .component = "right"});
  const MigrationProfile profile = events.end(9ms);
  ASSERT_EQ(profile.migrations.size(), 3u);
  EXPECT_EQ(profile.migrations[1].name, "right:own");
  EXPECT_EQ(profile.migrations[2].name, "shared");
  EXPECT_EQ(profile.migrations[2].time.length(), 1ms);
}

TEST(MigrationProfile, AReturnWithoutAnInvocationIsRefused) {
  EXPECT_THROW(Events().finish(1ms, 7), ConfigError);
}

TEST(MigrationChart, StaysSmallAndKeepsTheSpikeOfAHundredThousandOperations) {
  Events events;
  events.report(0ms, {kBegun, "copy"});
  Duration now{};
  for (int i = 0; i < 100'000; ++i) {
    const Duration latency = i == 61'234 ? Duration(777ms) : 1ms + i % 97 * 1us;
    events.put(now, latency);
    now += latency;
  }
  const std::string svg = to_svg(migration_chart(events.end(now), "run"));
  EXPECT_LT(svg.size(), 100'000u);
  EXPECT_NE(svg.find("<title>777 ms at "), std::string::npos);
  EXPECT_NE(svg.find("writes: up to 777 ms during migration"), std::string::npos);
}

TEST(MigrationChart, OverlappingMigrationsGetLanesOfTheirOwnUpToALimit) {
  Events events;
  for (int i = 0; i < 20; ++i) events.report(i * 1ms, {kBegun, "copy", 0, std::to_string(i)});
  const Chart chart = migration_chart(events.end(1s), "run");
  ASSERT_EQ(chart.bars.size(), 8u);
  EXPECT_EQ(chart.bars.back().lane, 7u);
  EXPECT_EQ(chart.notes.back(), "Only 8 of 20 migrations are marked; the tables have all.");
}

}  // namespace
}  // namespace seedbed
