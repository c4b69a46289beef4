// The axes, the grid and the metrics of a sweep.
#include <gtest/gtest.h>

#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/core/check.h"
#include "sim/explore/metric.h"
#include "sim/explore/sweep_grid.h"
#include "tests/commands/cli/program/kv.h"

namespace seedbed {
namespace {

using Texts = std::vector<std::string>;

std::string steps_of(const std::string& sweep) {
  const SweepAxis axis = parse_sweep_axis(sweep);
  std::string text;
  for (size_t i = 0; i < axis.steps.size(); ++i) text += (i == 0 ? "" : " ") + axis.label(i);
  return text;
}

::testing::AssertionResult is_refused(const std::function<void()>& action, const std::string& why) {
  try {
    action();
  } catch (const ConfigError& error) {
    if (std::string(error.what()).find(why) != std::string::npos)
      return ::testing::AssertionSuccess();
    return ::testing::AssertionFailure() << error.what();
  }
  return ::testing::AssertionFailure() << "accepted";
}

Scenario kv_scenario(const std::string& more) {
  static const std::vector<ProtocolSpec> kProtocols{kv::spec()};
  return parse_scenario(
      "protocol: 'kv' servers: 1 workload { kind: 'register' operations: 40 } " + more, "kv", "kv",
      kProtocols);
}

SweepGrid grid_of(const std::string& more, const Texts& sweeps, const Texts& settings = {}) {
  std::vector<SweepAxis> axes;
  for (const std::string& sweep : sweeps) axes.push_back(parse_sweep_axis(sweep));
  return make_sweep_grid({kv_scenario(more)}, axes, settings);
}

std::optional<double> value(const std::string& metric, const Measures& measures) {
  return value_of(parse_metric(metric), measures);
}

TEST(SweepAxis, ExpandsListsAndRanges) {
  EXPECT_EQ(steps_of("a=5, 1..3,true,FAST"), "5 1 2 3 true FAST");
  EXPECT_EQ(steps_of("a=-10..25:10"), "-10 0 10 20");
  EXPECT_EQ(steps_of("a=1..100:x4"), "1 4 16 64");
  EXPECT_EQ(steps_of("a=0.1..0.3:0.1"), "0.1 0.2 0.3");
  EXPECT_EQ(steps_of("command=../a/b"), "../a/b");
}

TEST(SweepAxis, ConvertsDurationsToTheUnitOfEachField) {
  EXPECT_EQ(steps_of("a_us=7,1.5ms,1s..2s:500ms"), "7 1500 1000000 1500000 2000000");
  EXPECT_EQ(steps_of("a_us,b_ms.max=2s"), "2000000/2000");
  EXPECT_EQ(steps_of("name=2s"), "2s");
}

TEST(SweepAxis, MovesFieldsTogether) {
  EXPECT_EQ(steps_of("a,b=1..2,5/6,7..8/0,10..11/20..21"), "1 2 5/6 7/0 8/0 10/20 11/21");
  EXPECT_EQ(parse_sweep_axis("a,b=1/5,2/9").numbers(), (std::vector<double>{1, 2}));
  EXPECT_FALSE(parse_sweep_axis("a,b=1/1,1/2").numbers().has_value())
      << "a does not tell the steps apart";
}

TEST(SweepAxis, RefusesWhatItCannotExpand) {
  const std::vector<std::pair<std::string, std::string>> cases{
      {"a", "expected PATH=VALUES"},
      {"=1", "a path is missing"},
      {"a=1,,2", "a value is missing"},
      {"a=1..", "'' is not a number"},
      {"a=3..1", "ends before it begins"},
      {"a=1..3:0", "must be above 0"},
      {"a=0..8:x2", "must begin above 0"},
      {"a=1..8:x1", "factor of at least 2"},
      {"a=1..3,2", "2 occurs twice"},
      {"a,b=1/2/3", "3 values for 2 fields"},
      {"a,b=1..2/1..3", "differ in length"},
      {"a=0..999999999999999999", "at most 1000 points"},
      {"a=1..600,601..1001", "at most 1000 points"}};
  for (const auto& one : cases) {
    EXPECT_TRUE(is_refused([&] { parse_sweep_axis(one.first); }, one.second)) << one.first;
  }
}

TEST(SweepGrid, KeepsThePointsOfASeriesTogether) {
  const SweepGrid grid = grid_of("", {"clients=1,2", "workload.keys=3,4", "zones=1,2"});
  ASSERT_EQ(grid.points.size(), 8u);
  EXPECT_EQ(grid.points[1].assignments, (Texts{"clients=2", "workload.keys=3", "zones=1"}));
  EXPECT_EQ(grid.points[2].assignments, (Texts{"clients=1", "workload.keys=3", "zones=2"}));
  EXPECT_EQ(grid.points[7].scenario.data.workload().keys(), 4);
}

TEST(SweepGrid, ValidatesSettingsTogetherWithEachPoint) {
  const std::string faults = "faults { end_ms: 1000 }";
  const Texts late{"faults.begin_ms=3000"};
  EXPECT_EQ(grid_of(faults, {"faults.end_ms=4s,5s"}, late).points.size(), 2u);
  EXPECT_TRUE(is_refused([&] { grid_of(faults, {"faults.end_ms=4s,2s"}, late); },
                         "kv with faults.begin_ms=3000 faults.end_ms=2000: "));
  EXPECT_TRUE(is_refused([] { grid_of("", {"clients=1", "clients=2"}); }, "swept twice"));
  EXPECT_TRUE(is_refused([] { grid_of("", {"clients=1"}, {"clients=2"}); }, "--sweep varies"));
  EXPECT_TRUE(is_refused([] { grid_of("", {"clients=1..40", "zones=1..40"}); }, "at most 1000"));
}

TEST(SweepGrid, ASweptFieldIsNotDrawn) {
  const SweepGrid grid = grid_of("draw { field: 'clients' min: 5 max: 9 }", {"clients=2"});
  EXPECT_EQ(resolve(grid.points.at(0).scenario, 1).data.clients(), 2);
  EXPECT_EQ(grid.warnings, Texts{});
}

TEST(SweepGrid, WarnsOnceIfOtherFieldsWouldMoveOrPinTheSweptOne) {
  const std::string variants =
      "draw { variant { set: 'clients=1' set: 'zones=2' } variant { set: 'clients=2' } }";
  EXPECT_EQ(grid_of(variants, {"clients=1,2"}).warnings.size(), 1u);
  const std::string slow = "network { latency_min_us: 5000 }";
  EXPECT_EQ(grid_of(slow, {"network.latency_mean_us=1ms,2ms,9ms"}).warnings.size(), 1u);
  EXPECT_EQ(grid_of(slow, {"network.latency_mean_us=6ms,9ms"}).warnings.size(), 0u);
}

TEST(Metric, DerivesEachFigureFromTheMeasures) {
  Measures measures;
  measures.verdicts = {3, 1};
  measures.operations["left:get"] = {.asked = 4, .latencies = {1ms, 2ms}, .messages = 10};
  measures.operations["right:get"] = {
      .asked = 4, .latencies = {3ms}, .latencies_under_faults = {9ms}, .ok_under_load = 2};
  measures.operations["forget"] = {.asked = 1};
  measures.load_time = 500ms;
  measures.probes = {{"left:stale", 1}, {"right:stale", 2}};
  measures.checked = {{"Safe", 4}, {"Live", 4}};
  measures.broken = {{"Safe", 1}};
  measures.spans["doubt"] = {.lengths = {5ms, 1ms, 7ms}};
  measures.in_peace = {.time = 3s};
  measures.under_faults = {.time = 1s, .unserved = 1s};
  const std::vector<std::pair<std::string, std::optional<double>>> cases{
      {"p50:get", 2e6},
      {"p99.9:get", 3e6},
      {"p100:get", 9e6},
      {"p100:left:get", 2e6},
      {"p50:forget", {}},
      {"ok:get", 50},
      {"ok:forget", 0},
      {"ok:put", {}},
      {"messages:get", 1.25},
      {"throughput:get", 4},
      {"served", 75},
      {"verdict:violation", 25},
      {"broken:Safe", 25},
      {"broken:Live", 0},
      {"broken:Absent", {}},
      {"span:doubt", 5e6},
      {"p99-span:doubt", 5e6},  // the rank is rounded down, as for p99.9:get
      {"longest-span:doubt", 7e6},
      {"span:other", {}},
      {"probe:stale", 0.75},
      {"probe:left:stale/get", 0.25},
      {"share:stale/get", 75},
      {"share:stale/forget", {}},
      {"probe:absent", {}}};
  for (const auto& [metric, expected] : cases)
    EXPECT_EQ(value(metric, measures), expected) << metric;
}

TEST(Metric, RefusesWhatItDoesNotKnow) {
  const std::vector<std::pair<std::string, std::string>> cases{
      {"mesages", "did you mean 'messages'"},
      {"latency", "as in p50"},
      {"p101", "unknown measure"},
      {"p99.99", "unknown measure"},
      {"verdict:violaton", "did you mean 'violation'"},
      {"probe", "expected probe:PROBE"},
      {"share:stale", "name a function"},
      {"served:get", "write 'served' alone"}};
  for (const auto& one : cases) {
    EXPECT_TRUE(is_refused([&] { parse_metric(one.first); }, one.second)) << one.first;
  }
}

// One client, and 2 ms for each round trip.
TEST(Metric, ThroughputLeavesOutTheTimeInWhichClientsHaveFinished) {
  for (const std::string end : {"20000", "0"}) {
    const SweepGrid grid = grid_of("clients: 1 faults { begin_ms: 0 }",
                                   {"network.latency_min_us,network.latency_max_us=1ms"},
                                   {"workload.think_ms=0", "faults.end_ms=" + end});
    const Measures measures = measure(grid.points.at(0).scenario, {.count = 2});
    EXPECT_EQ(value("p100", measures), 2e6);
    EXPECT_NEAR(value("throughput", measures).value(), 500, 0.01) << end;
    EXPECT_EQ(value("messages", measures), 2);
  }
}

}  // namespace
}  // namespace seedbed
