// With limits.settle_early, a run ends once it has converged, and not before.
#include "sim/run/plan/settling.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocols/registry.h"
#include "sim/check/excused.h"
#include "sim/explore/record.h"
#include "sim/run/recheck.h"
#include "sim/run/run.h"
#include "sim/trace/reader.h"

namespace seedbed {
namespace {

using MakeCheck = std::function<std::unique_ptr<Checker>(const seedbed::Setup&)>;

constexpr std::string_view kRaft = "protocol: 'raft' servers: 3 ";
constexpr std::string_view kRegisters = "workload { kind: 'register' operations: 30 } ";
constexpr std::string_view kCrashes =
    "faults { end_ms: 2000 dose { fault: 'crash' slots: 3 odds_percent: 100 } } ";

// Needs the run to go on until an event at `until` or later.
class Waits final : public Checker {
 public:
  explicit Waits(Time until) : Checker("Waits"), until_(until) {}
  EventKinds interests() const override { return EventKinds(EventKind::kSend); }
  void on_event(const TraceEvent& event) override {
    evaluated();
    now_ = event.time;
  }
  bool has_settled() const override { return now_ >= until_; }

 private:
  Time until_;
  Time now_ = kStart;
};

class WithoutExcuse final : public ExcusedChecker {
 public:
  using ExcusedChecker::ExcusedChecker;

 private:
  std::optional<Excuse> excuse(const CheckResult& /*broken*/) override { return std::nullopt; }
};

// Notes when each late message is due.
class LateArrivals final : public EventSink {
 public:
  EventKinds interests() const override { return EventKinds(EventKind::kFault); }
  void on_event(const TraceEvent& event) override {
    const Time due = event.time + Duration(static_cast<int64_t>(event.value));
    if (event.name == "late_duplicate" && due < before) last = std::max(last, due);
  }

  Time before = kNever;
  Time last = kStart;  // of those that are due before `before`
};

class EarlyEnd : public ::testing::Test {
 protected:
  struct Ends {
    RunResult early;  // with limits.settle_early
    RunResult whole;  // without it
  };

  Scenario parse(std::string_view text, bool settle_early) const {
    const std::string limited =
        fmt::format("{} limits {{ settle_ms: 8000 settle_early: {} }}", text, settle_early);
    return parse_scenario(limited, "test", "test", protocols);
  }
  Ends run_both(std::string_view text, uint64_t seed = 1, std::string_view mutant = "") {
    const auto run = [&](bool settle_early) {
      Scenario scenario = parse(text, settle_early);
      if (!mutant.empty()) set_mutant(scenario, mutant);
      return runner.run(scenario, seed);
    };
    return {.early = run(true), .whole = run(false)};
  }
  static std::string raft() { return fmt::format("{}{}{}", kRaft, kRegisters, kCrashes); }
  std::vector<CheckSpec>& checks_of_raft() {
    return std::ranges::find(protocols, "raft", &ProtocolSpec::name)->checks;
  }
  void add_check(MakeCheck make) {
    checks_of_raft().push_back({"Waits", "the run goes on", Evidence::kWorld, std::move(make)});
  }

  std::vector<ProtocolSpec> protocols = all_protocols();
  Runner runner;
};

TEST_F(EarlyEnd, ConvergedRunsEndEarlyAndPass) {
  const std::vector<std::string> scenarios{
      raft(),
      fmt::format("protocol: 'calvin' servers: 6 workload {{ kind: 'bank' operations: 30 }} {}",
                  kCrashes),
      fmt::format("protocol: 'choreography' servers: 7 options {{ expires_ms: 1 }} "
                  "workload {{ kind: 'purchases' operations: 12 }} {}",
                  kCrashes)};
  for (const std::string& text : scenarios) {
    const auto [early, whole] = run_both(text);
    EXPECT_EQ(early.verdict, Verdict::kPass) << text << early.reason;
    EXPECT_EQ(early.run_end, RunEnd::kCompleted) << text;
    EXPECT_LT(early.end, whole.end - 4s) << text;
    EXPECT_EQ(early.operations.total(), whole.operations.total()) << text;
  }
}

// With this bug an order never ends, which only the end of the run shows.
TEST_F(EarlyEnd, ARunThatDoesNotConvergeUsesItsWholeTimeAndFails) {
  constexpr std::string_view kText =
      "protocol: 'choreography' servers: 7 workload { kind: 'purchases' operations: 30 "
      "minimum_ok_percent: 10 } faults { end_ms: 2000 dose { fault: 'crash' slots: 20 "
      "odds_percent: 100 duration_ms { min: 10 max: 100 } } }";
  int failures = 0;
  for (uint64_t seed = 1; seed <= 12; ++seed) {
    const auto [early, whole] = run_both(kText, seed, "choreography.b01-continues-in-memory");
    EXPECT_EQ(early.verdict, whole.verdict) << "seed " << seed;
    if (whole.verdict != Verdict::kLiveness || whole.run_end != RunEnd::kCompleted) continue;
    ++failures;
    EXPECT_EQ(early.trace_hash, whole.trace_hash) << "seed " << seed;
    EXPECT_EQ(early.reason, whole.reason) << "seed " << seed;
  }
  EXPECT_GT(failures, 0);
}

TEST_F(EarlyEnd, ARunWaitsForItsSlowestChecker) {
  constexpr Time kUntil = kStart + 6s;
  ASSERT_LT(run_both(raft()).early.end, kUntil);
  add_check([&](const seedbed::Setup&) { return std::make_unique<Waits>(kUntil); });
  const auto [early, whole] = run_both(raft());
  EXPECT_GE(early.end, kUntil + Settling::kQuietTime);
  EXPECT_LT(early.end, kUntil + 1s);
}

TEST_F(EarlyEnd, AnExcusedCheckerThatNeverSettlesGetsTheWholeTime) {
  add_check([](const seedbed::Setup&) {
    return std::make_unique<WithoutExcuse>(std::make_unique<Waits>(kNever));
  });
  const auto [early, whole] = run_both(raft());
  EXPECT_EQ(early.trace_hash, whole.trace_hash);
}

TEST_F(EarlyEnd, ComponentsEndEarlyOnlyIfEachHasSettled) {
  const std::string two = fmt::format(
      "servers: 3 {}{} component {{ name: 'left' protocol: 'raft' }} "
      "component {{ name: 'right' protocol: 'raft' }}",
      kRegisters, kCrashes);
  const Ends settled = run_both(two);
  EXPECT_LT(settled.early.end, settled.whole.end - 4s);
  add_check([](const seedbed::Setup&) { return std::make_unique<Waits>(kNever); });
  const Ends unsettled = run_both(two);
  EXPECT_EQ(unsettled.early.trace_hash, unsettled.whole.trace_hash);
}

TEST_F(EarlyEnd, WithoutACheckOfConvergenceARunUsesItsWholeTime) {
  std::erase_if(checks_of_raft(),
                [](const CheckSpec& check) { return check.evidence != Evidence::kClients; });
  const auto [early, whole] = run_both(raft());
  EXPECT_EQ(early.trace_hash, whole.trace_hash);
}

TEST_F(EarlyEnd, LateDuplicatesArriveBeforeTheEnd) {
  const std::string text = fmt::format(
      "{}{} faults {{ end_ms: 2000 rate {{ fault: 'late_duplicate' ppm {{ min: 50000 max: 50000 }} "
      "}} }}",
      kRaft, kRegisters);
  LateArrivals arrivals;
  arrivals.before = runner.run(parse(text, false), 1).end;
  const RunResult early = runner.run(parse(text, true), 1, {.watchers = {&arrivals}});
  ASSERT_GT(arrivals.last, kStart + 5s);  // later than the run would end otherwise
  EXPECT_GT(early.end, arrivals.last);
}

TEST_F(EarlyEnd, ARecordedRunEndsAtTheSameTimeAndIsJudgedAlike) {
  const Scenario scenario = parse(raft(), true);
  const RunResult live = runner.run(scenario, 1);
  std::string file;
  const RunResult recorded =
      record_run(runner, scenario, 1, {}, [&](std::string_view bytes) { file.append(bytes); });
  EXPECT_EQ(recorded.trace_hash, live.trace_hash);
  TraceReader reader(file, "test.seedtrace");
  const RunResult offline = recheck(reader, recorded_run(reader, protocols));
  EXPECT_EQ(offline.verdict, live.verdict);
  EXPECT_EQ(offline.end, live.end);
}

}  // namespace
}  // namespace seedbed
