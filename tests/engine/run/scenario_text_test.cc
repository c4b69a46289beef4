// Scenarios as text: what is written counts, short forms are accepted, and errors name their cause.
#include <gtest/gtest.h>

#include <string>

#include "sim/core/hash.h"
#include "sim/run/options.h"
#include "sim/run/run.h"
#include "sim/trace/describe.h"
#include "tests/engine/run/tunable_store.h"

namespace seedbed {
namespace {

constexpr std::string_view kZeros =
    "batch: 0 sync: false mode: PLAIN label: '' ports: [] tuning { depth: 0 } lease_ms: 0";
constexpr std::string_view kZerosRead = "tuning { eager: true } lease_ms: 0 replicas: 1";

TEST(OptionsText, AWrittenZeroOverridesTheDefaultWithAndWithoutTheType) {
  const std::string zeros(kZeros);
  for (const std::string& block :
       {"options { " + zeros + " }", "options: < " + zeros + " >",
        "options { [type.googleapis.com/seedbed.test.StoreOptions] { " + zeros + " } }"}) {
    const Scenario scenario = tunable_scenario(block);
    EXPECT_EQ(message_text(*scenario.options, std::string::npos), kZerosRead) << block;
    EXPECT_EQ(message_text(*parse_tunable(to_text(scenario)).options, std::string::npos),
              kZerosRead)
        << block;
  }
}

TEST(OptionsText, AnOptionThatIsNotWrittenKeepsItsDefault) {
  const Scenario scenario = tunable_scenario("options { # batch: 0 }\n label: '} sync: false' }");
  EXPECT_EQ(store_options(scenario).batch(), 8);
  EXPECT_TRUE(store_options(scenario).sync());
  EXPECT_EQ(store_options(scenario).label(), "} sync: false");
}

TEST(OptionsText, AListDoesNotGrowWhenItIsStoredAndRead) {
  const Scenario scenario = tunable_scenario("options { ports: [1, 2] }");
  EXPECT_EQ(store_options(parse_tunable(to_text(scenario))).ports_size(), 2);
}

TEST(OptionsText, AnIllegalValueIsReportedAtItsPlaceWithItsRange) {
  EXPECT_EQ(complaint_about_scenario("options {\n  replicas: 0 }"),
            "s:3:3: options.replicas = 0 is outside 1..9");
  EXPECT_EQ(complaint_about_scenario("options { mode: 7 }"),
            "s:2:11: options.mode = 7 is none of PLAIN, CACHED");
  EXPECT_NE(complaint_about_scenario("options { bach: 1 }").find("Did you mean 'batch'?"),
            std::string::npos);
}

TEST(OptionsText, HelpShowsTheDeclaredRangeAndTheDefault) {
  const std::vector<OptionHelp> help = option_help(*tunable_scenario("").protocol);
  EXPECT_EQ(help[0].values, "0..100");
  EXPECT_EQ(help[0].default_value, "8");
  EXPECT_EQ(help[2].values, "PLAIN, CACHED");
  EXPECT_EQ(help[6].default_value, "unset");
}

TEST(SetFields, ChecksACombinationAfterTheLastAssignment) {
  const Scenario original = tunable_scenario("");
  Scenario scenario = original;
  EXPECT_THROW(set_field(scenario, "options.replicas=2"), ConfigError);
  scenario = original;
  const std::vector<std::string> both{"options.replicas=2", "servers=4"};
  set_fields(scenario, both);
  EXPECT_EQ(store_options(scenario).replicas(), 2);
  EXPECT_EQ(store_options(original).replicas(), 1);
}

TEST(ScenarioText, ANumberStandsForARange) {
  const Scenario scenario = tunable_scenario(
      "network { loss_permille: 20 latency_mean_us: 5 }\n"
      "faults { dose { fault: 'crash' duration_ms: 7 } rate { fault: 'slow_sync' ppm: 3 } }");
  EXPECT_EQ(message_text(scenario.data.network(), std::string::npos),
            "latency_mean_us: 5 loss_permille { min: 20 max: 20 }");
  EXPECT_EQ(scenario.data.faults().dose(0).duration_ms().min(), 7);
  EXPECT_EQ(scenario.data.faults().rate(0).ppm().max(), 3);
}

TEST(ScenarioText, AMissingBraceIsReportedWhereItsBlockOpens) {
  EXPECT_EQ(complaint_about_scenario("faults {\n  dose {\n    fault: 'crash'\n}\n"),
            "s:3:8: the '{' of 'dose' is never closed: add a '}'");
  EXPECT_EQ(complaint_about_scenario("network { latency_mean_us: 5\nservers: 3\n"),
            "s:2:9: the '{' of 'network' is never closed: add a '}'");
  EXPECT_EQ(complaint_about_scenario("options { batch: 1\n"),
            "s:2:9: the '{' of 'options' is never closed: add a '}'");
}

TEST(ScenarioText, ARateThatIsGivenAsADoseIsCalledARate) {
  EXPECT_NE(complaint_about_scenario("faults { dose { fault: 'message_loss' } }").find("is a rate"),
            std::string::npos);
}

TEST(ScenarioText, AMeanLatencyBeyondTheDefaultMaximumTakesEffect) {
  // A round trip takes seconds, so the client's timeout of 200 ms ends nearly every operation.
  const RunResult slow = Runner().run(tunable_scenario("network { latency_mean_us: 3000000 }"), 1);
  EXPECT_LT(slow.operations.ok, slow.operations.total() / 10);
}

TEST(ScenarioText, MutatedTextIsRefusedOrSurvivesARoundTrip) {
  const std::string sample =
      "options { [type.googleapis.com/seedbed.test.StoreOptions] { batch: 0 label: \"a\\\"}\" } }\n"
      "network { loss_permille: 20 } # } comment\n"
      "draw { variant { set: 'servers=4' draw { field: 'options.batch' max: 9 } } }\n";
  constexpr std::string_view kPieces = "{}<>[]:'\"\\#\n 0-x\xff";
  size_t accepted = 0;
  for (uint64_t seed = 1; seed <= 3000; ++seed) {
    std::string text = sample;
    for (uint64_t edit = 0; edit <= seed % 3; ++edit) {
      const uint64_t bits = scramble(seed * 4 + edit);
      const size_t at = bits % text.size();
      text.replace(at, (bits >> 16) % 3, (bits >> 24) % 2, kPieces[(bits >> 32) % kPieces.size()]);
    }
    if (!complaint_about_scenario(text).empty()) continue;
    ++accepted;
    const std::string stored = to_text(tunable_scenario(text));
    EXPECT_EQ(to_text(parse_tunable(stored)), stored) << text;
  }
  EXPECT_GT(accepted, 100u);
  EXPECT_LT(accepted, 2500u);
}

}  // namespace
}  // namespace seedbed
