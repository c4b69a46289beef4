// Scenarios with several components: what they run, whom they blame, and how they are written.
#include "sim/run/components/components.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "protocols/registry.h"
#include "sim/explore/record.h"
#include "sim/explore/reproducer/reproducer.h"
#include "sim/explore/reproducer/shrink.h"
#include "sim/report/event_log.h"
#include "sim/report/report.h"
#include "sim/run/recheck.h"
#include "sim/run/simulation.h"
#include "sim/trace/reader.h"

namespace seedbed {
namespace {

constexpr std::string_view kBugOfRight = "right:raft.b10-vote-before-sync";

const std::vector<ProtocolSpec>& protocols() {
  static const std::vector<ProtocolSpec> all = all_protocols();
  return all;
}

Scenario parse(std::string_view text) { return parse_scenario(text, "test", "test", protocols()); }

constexpr std::string_view kShortRun =
    "workload { kind: 'register' operations: 60 } limits { settle_ms: 2000 } "
    "faults { end_ms: 4000 dose { fault: 'crash' slots: 6 odds_percent: 100 } } ";

Scenario two_groups(std::string_view more = "") {
  return parse(fmt::format(
      "servers: 5 {} component {{ name: 'left' protocol: 'raft' }} "
      "component {{ name: 'right' protocol: 'raft' options {{ request_timeout_ms: 500 }} }} {}",
      kShortRun, more));
}

Scenario with_bug_in_right() {
  Scenario scenario = two_groups();
  set_mutant(scenario, kBugOfRight);
  return scenario;
}

std::string error_of(const std::function<void()>& action) {
  try {
    action();
  } catch (const ConfigError& error) {
    return error.what();
  }
  return "no error";
}

TEST(Components, GiveEachGroupAllChecksOfItsProtocol) {
  Runner runner;
  const RunResult alone =
      runner.run(parse(fmt::format("protocol: 'raft' servers: 5 {}", kShortRun)), 1);
  const RunResult both = runner.run(two_groups(), 1);
  EXPECT_EQ(both.verdict, Verdict::kPass) << both.reason;
  std::set<std::string> passed;
  for (const CheckResult& check : both.checks) {
    if (check.status == CheckStatus::kPass) passed.insert(check.name);
  }
  ASSERT_GT(alone.checks.size(), 20u);
  for (const CheckResult& check : alone.checks) {
    EXPECT_TRUE(passed.contains("left:" + check.name)) << check.name;
    EXPECT_TRUE(passed.contains("right:" + check.name)) << check.name;
  }
}

TEST(Components, BlameOnlyTheGroupThatHasTheBug) {
  const Scenario scenario = with_bug_in_right();
  Runner runner;
  EventLog log(*scenario.protocol);
  std::string bytes;
  const RunResult result =
      record_run(runner, scenario, 1, {}, [&](std::string_view part) { bytes += part; });
  ASSERT_EQ(result.verdict, Verdict::kViolation);
  for (const CheckResult& check : result.checks) {
    if (check.name.starts_with("left:")) {
      EXPECT_EQ(check.status, CheckStatus::kPass) << check.name;
    }
  }
  TraceReader reader(bytes, "trace");
  replay(reader, {&log});
  const std::string report = render({.result = result,
                                     .protocol = *scenario.protocol,
                                     .node_names = node_names(scenario),
                                     .servers = 5,
                                     .events = log.events()});
  EXPECT_NE(report.find("\n  right:"), std::string::npos) << report;
  EXPECT_EQ(report.find("left:"), std::string::npos) << report;
}

TEST(Components, AreJudgedAlikeFromTheirTrace) {
  Runner runner;
  std::string bytes;
  const RunResult live =
      record_run(runner, with_bug_in_right(), 2, {}, [&](std::string_view part) { bytes += part; });
  TraceReader reader(bytes, "trace");
  const RunResult again = recheck(reader, recorded_run(reader, protocols()));
  EXPECT_EQ(again.trace_hash, live.trace_hash);
  EXPECT_EQ(again.reason, live.reason);
  EXPECT_EQ(again.probes, live.probes);
  ASSERT_EQ(again.checks.size(), live.checks.size());
  for (size_t i = 0; i < live.checks.size(); ++i) {
    EXPECT_EQ(again.checks[i].status, live.checks[i].status) << live.checks[i].name;
    EXPECT_EQ(again.checks[i].evaluated, live.checks[i].evaluated) << live.checks[i].name;
  }
}

TEST(Components, ThatABugDoesNotNeedAreRemovedByTheShrinker) {
  Runner runner;
  const Reproducer found = record(runner, with_bug_in_right(), 1, "test");
  const Reproducer small =
      shrink(runner, found, {.budget = std::chrono::hours(1), .events = 500'000}).best;
  ASSERT_EQ(small.script.absent_component_size(), 1);
  EXPECT_EQ(small.script.absent_component(0), "left");
  const Reproducer read = parse_reproducer(to_text(small), "small", protocols());
  const RunResult result = replay(runner, read);
  EXPECT_TRUE(shows(result, found));
  EXPECT_EQ(result.trace_hash, small.trace_hash);

  Reproducer edited = small;
  edited.script.clear_absent();
  EXPECT_NE(error_of([&] {
              parse_reproducer(to_text(edited), "small", protocols());
            }).find("its clients must be absent"),
            std::string::npos);
}

// Counts how many servers of n1 to n3, of n4 to n6, and of all were down at the same time.
struct MostDown final : EventSink {
  EventKinds interests() const override { return EventKinds(EventKind::kCrash, EventKind::kStart); }
  void on_event(const TraceEvent& event) override {
    if (number(event.node) > 6) return;
    int& own = down[(number(event.node) - 1) / 3];
    if (event.kind == EventKind::kCrash) ++own;
    if (event.kind == EventKind::kStart && event.id > 1) --own;
    of_one_group = std::max(of_one_group, own);
    of_all = std::max(of_all, down[0] + down[1]);
  }
  int down[2] = {0, 0};
  int of_one_group = 0;
  int of_all = 0;
};

TEST(Components, HaveAFaultBudgetEach) {
  Scenario scenario = parse(
      fmt::format("servers: 6 {} component {{ name: 'a' protocol: 'raft' server: [1, 2, 3] }} "
                  "component {{ name: 'b' protocol: 'raft' server: [4, 5, 6] }}",
                  kShortRun));
  set_field(scenario, "faults.dose[crash].slots=40");
  Runner runner;
  MostDown watch;
  const RunResult result = runner.run(scenario, 1, {.watchers = {&watch}});
  EXPECT_EQ(result.verdict, Verdict::kPass) << result.reason;
  EXPECT_EQ(watch.of_one_group, 1);
  EXPECT_EQ(watch.of_all, 2);
}

TEST(Components, MustEachDoEnoughWork) {
  Scenario scenario = two_groups();
  set_fields(scenario, std::vector<std::string>{"network.loss_permille=300",
                                                "component[left].workload.attempts=1",
                                                "component[left].workload.minimum_ok_percent=100"});
  const RunResult result = Runner().run(scenario, 1);
  EXPECT_EQ(result.verdict, Verdict::kInconclusive);
  EXPECT_EQ(result.reason_check, "left:EnoughOperations");
}

TEST(Components, AreNotBlamedForTheSlowClientsOfAnother) {
  Scenario scenario = two_groups();
  set_fields(scenario,
             std::vector<std::string>{"component[right].workload.final_operations=5000",
                                      "limits.progress_ms=2000", "limits.finish_ms=2000"});
  const RunResult result = Runner().run(scenario, 1);
  EXPECT_EQ(result.verdict, Verdict::kLiveness);
  EXPECT_EQ(result.reason_check, "right:Progress");
}

TEST(Components, KeepTheirOptionsThroughTextAndSet) {
  Scenario scenario = two_groups(
      "component { name: 'zero' protocol: 'raft' options { request_timeout_ms: 0 } } "
      "draw { field: 'component[left].options.max_inflight' max: 4 }");
  set_field(scenario, "component[left].options.election_timeout_ms=321");
  const Scenario read = parse(to_text(resolve(scenario, 1)));
  const auto option = [&](int index, const std::string& name) {
    const auto options = options_of_component(read, index);
    const auto* field = options->GetDescriptor()->FindFieldByName(name);
    return options->GetReflection()->GetInt32(*options, field);
  };
  EXPECT_EQ(option(0, "election_timeout_ms"), 321);
  EXPECT_NE(option(1, "election_timeout_ms"), 321);
  EXPECT_LE(option(0, "max_inflight"), 4);
  EXPECT_EQ(option(1, "request_timeout_ms"), 500);
  EXPECT_EQ(option(2, "request_timeout_ms"), 0);
}

TEST(Components, ThatAreWrittenWronglyGetAClearError) {
  const std::vector<std::pair<std::string, std::string>> cases{
      {"component { name: 'left' protocol: 'raft' }", "two components are called 'left'"},
      {"component { name: 'a:b' protocol: 'raft' }", "'a:b' is no name for a component"},
      {"component { name: 'c' protocol: 'rafft' }", "raft"},
      {"component { name: 'c' protocol: 'raft' server: 6 }", "server 6 is outside 1..5"},
      {"component { name: 'c' protocol: 'raft' server: [2, 2] }", "server 2 is listed twice"},
      {"component { name: 'c' protocol: 'raft' uses: 'c' }", "not a component above it"},
      {"component { name: 'c' protocol: 'raft' uses: ['left', 'left'] }", "used twice"},
      {"component { name: 'c' protocol: 'maelstrom' workload { kind: 'echo' } }",
       "cannot be a component"},
      {"component { name: 'c' protocol: 'saga' }", "component c: unknown workload.kind"},
      {"\ncomponent { name: 'c' protocol: 'raft' options { election_timeout_ms: -1 } }", "test:2:"},
      {"\n\ncomponent { name: 'c' protocol: 'raft' options { election_timeot_ms: 1 } }", "test:3:"},
      {"component { name: 'c' protocol: 'calvin' server: [3, 4, 5] workload { kind: 'bank' } }",
       "component c: the protocol assigns roles by the numbers of its servers"},
      {"clients: 2", "each component has its own clients"},
      {"protocol: 'raft'", "'protocol' belongs into each of them"},
  };
  for (const auto& one : cases) {
    const std::string error = error_of([&] { two_groups(one.first); });
    EXPECT_NE(error.find(one.second), std::string::npos) << one.first << "\n" << error;
  }
  Scenario scenario = two_groups();
  EXPECT_NE(error_of([&] {
              set_field(scenario, "options.max_inflight=1");
            }).find("component[left].options.max_inflight"),
            std::string::npos);
  EXPECT_NE(error_of([&] { set_mutant(scenario, kBugOfRight.substr(6)); }).find("as in left:"),
            std::string::npos);
}

TEST(Components, AMutantOfOnlyOneComponentNeedsNoPrefix) {
  Scenario scenario = parse(
      "component { name: 'log' protocol: 'raft' } workload { kind: 'register' } "
      "component { name: 'likes' protocol: 'crdt_counter' workload { kind: 'counter' } }");
  set_mutant(scenario, "raft.b10-vote-before-sync");
  EXPECT_EQ(scenario.mutant, "log:raft.b10-vote-before-sync");
}

// Each protocol runs on n1 to n7, beside a Raft group or event log on n6 to n8, which it may use.
TEST(Components, CanBeOfEveryProtocol) {
  for (const ProtocolSpec& protocol : protocols()) {
    // The journey needs particular components, as in its own scenarios.
    if (protocol.runs_commands || protocol.name == "journey") continue;
    SCOPED_TRACE(protocol.name);
    const Scenario scenario = parse(fmt::format(
        "servers: 8 component {{ name: 'log' protocol: '{}' server: [6, 7, 8] clients: 3 }} "
        "component {{ name: 'other' protocol: '{}' server: [{}] uses: 'log' "
        "workload {{ kind: '{}' }} }} "
        "workload {{ kind: 'register' operations: 150 }} faults {{ end_ms: 4000 }}",
        protocol.name == "timeline" ? "event_log" : "raft", protocol.name, "1, 2, 3, 4, 5, 6, 7",
        protocol.workloads.front()));
    const RunResult result = Runner().run(scenario, 1);
    EXPECT_EQ(result.verdict, Verdict::kPass) << result.reason_check << ": " << result.reason;
  }
}

}  // namespace
}  // namespace seedbed
