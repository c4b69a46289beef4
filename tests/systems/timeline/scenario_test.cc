// The timeline on its event log, as the testbed runs them.
#include "sim/run/scenario.h"

#include <gtest/gtest.h>

#include <array>
#include <fstream>
#include <initializer_list>
#include <sstream>
#include <string>

#include "protocols/event_log/spec.h"
#include "protocols/timeline/spec.h"
#include "sim/run/run.h"
#include "tests/places/places.h"

namespace seedbed::timeline {
namespace {

// Both components share their servers. Workers poll seldom, so both weaknesses show.
constexpr std::string_view kLagging = R"(
  component {
    name: "log" protocol: "event_log" workload { kind: "events" } options { group_timeout_ms: 2500 }
  }
  component { name: "social" protocol: "timeline" uses: "log" options { poll_ms: 1500 } }
  workload { kind: "social" operations: 200 keys: 4 lost_answer_permille { min: 100 max: 100 } }
  faults { end_ms: 5000 dose { fault: "crash" slots: 4 duration_ms { min: 10 max: 200 } } }
  limits { settle_ms: 9000 }
)";

class TimelineTest : public ::testing::Test {
 protected:
  Scenario parse(std::string_view text, std::initializer_list<std::string> fields = {}) const {
    Scenario scenario = parse_scenario(text, "test", "test.textproto", protocols);
    for (const std::string& field : fields) set_field(scenario, field);
    return scenario;
  }
  // The check that names the first violation, or nothing.
  std::string violated_check(std::string_view mutant) {
    Scenario scenario = parse(kLagging);
    set_mutant(scenario, mutant);
    for (uint64_t seed = 1; seed <= 30; ++seed) {
      const RunResult result = runner.run(scenario, seed);
      if (result.verdict == Verdict::kViolation) return result.reason_check;
    }
    return "";
  }

  const std::array<ProtocolSpec, 2> protocols{event_log::spec(), spec()};
  Runner runner;
};

TEST_F(TimelineTest, ALaggingFanOutIsAWeaknessAndConverges) {
  for (uint64_t seed = 1; seed <= 3; ++seed) {
    const RunResult result = runner.run(parse(kLagging), seed);
    EXPECT_EQ(result.verdict, Verdict::kExpectedWeakness) << seed << ": " << result.reason;
  }
}

TEST_F(TimelineTest, TheWeaknessesDoNotAbsorbPlantedBugs) {
  EXPECT_EQ(violated_check("timeline.pulls-by-current-count"), "social:Complete");
  EXPECT_EQ(violated_check("timeline.ignores-blocks"), "social:OnlyPermitted");
  EXPECT_NE(violated_check("timeline.edge-extends-ttl"), "");
  EXPECT_EQ(violated_check("timeline.edge-ignores-refresh"), "social:EdgeInvalidated");
}

TEST_F(TimelineTest, ReadsThatPullPendingPostsDoNotLag) {
  const Scenario scenario = parse(kLagging, {"component[social].options.pull_pending=true",
                                             "component[social].options.edge_ttl_ms=0"});
  for (uint64_t seed = 1; seed <= 3; ++seed) {
    const RunResult result = runner.run(scenario, seed);
    EXPECT_EQ(result.verdict, Verdict::kPass) << seed << ": " << result.reason;
  }
}

TEST_F(TimelineTest, AtMostAThirdOfEverythingEndsAsAWeakness) {
  std::stringstream text;
  text << std::ifstream(std::string(repository()) + "/scenarios/timeline/everything.textproto")
              .rdbuf();
  const Scenario scenario = parse_scenario(text.str(), "everything", "everything", protocols);
  int weak = 0;
  for (uint64_t seed = 1; seed <= 60; ++seed) {
    const RunResult result = runner.run(scenario, seed);
    if (result.verdict == Verdict::kPass) continue;
    EXPECT_EQ(result.verdict, Verdict::kExpectedWeakness) << seed << ": " << result.reason;
    ++weak;
  }
  EXPECT_LE(weak, 20);
}

TEST_F(TimelineTest, ABugInTheLogIsReportedUnderTheLogsName) {
  EXPECT_EQ(violated_check("event_log.commits-before-processing"), "log:GroupSkipsNothing");
}

TEST_F(TimelineTest, WorkersThatWouldExpireBetweenPollsAreRefused) {
  EXPECT_THROW(parse(kLagging, {"component[log].options.group_timeout_ms=1000"}), ConfigError);
}

TEST_F(TimelineTest, AMissingOrLossyLogIsRefused) {
  EXPECT_THROW(parse("protocol: 'timeline' workload { kind: 'social' }"), ConfigError);
  EXPECT_THROW(parse(kLagging, {"component[log].options.acks=LEADER"}), ConfigError);
  EXPECT_THROW(parse(kLagging, {"component[log].options.unclean_election=true"}), ConfigError);
  EXPECT_THROW(parse(kLagging, {"component[log].options.flush_ms=10"}), ConfigError);
  EXPECT_THROW(parse(kLagging, {"component[log].options.retention_records=10"}), ConfigError);
}

}  // namespace
}  // namespace seedbed::timeline
