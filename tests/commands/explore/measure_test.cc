#include "sim/explore/measure.h"

#include <gtest/gtest.h>

#include "tests/commands/cli/program/kv.h"

namespace seedbed {
namespace {

Measures measured(const std::string& faults, uint64_t count = 5) {
  static const std::vector<ProtocolSpec> kProtocols{kv::spec()};
  const Scenario scenario = parse_scenario(
      "protocol: 'kv' servers: 1 clients: 2 "
      "workload { kind: 'register' operations: 40 keys: 4 minimum_ok_percent: 10 } "
      "faults { end_ms: 4000 " +
          faults + " } limits { progress_ms: 3000 settle_ms: 100 }",
      "measured", "measured", kProtocols);
  return measure(scenario, {.count = count});
}

TEST(Measure, AnOperationOfOneServerTakesAQuestionAndAnAnswer) {
  const Measures measures = measured("");
  EXPECT_EQ(measures.runs(), 5u);
  uint64_t asked = 0;
  uint64_t messages = 0;
  for (const auto& [function, one] : measures.operations) {
    asked += one.asked;
    messages += one.messages;
  }
  EXPECT_GE(asked, 5u * 40);
  EXPECT_EQ(messages, 2 * asked);
  const auto median = percentile(measures.operations.at("get").latencies, 50);
  ASSERT_TRUE(median.has_value());
  EXPECT_GT(*median, 400us) << "two ways through the network";
  EXPECT_LT(*median, 20ms);
  EXPECT_GT(measures.in_peace.time, 5 * 2 * 4s) << "of two clients, in five runs";
  EXPECT_EQ(measures.in_peace.unserved, Duration::zero());
  EXPECT_EQ(measures.under_faults.time, Duration::zero());
}

TEST(Measure, ASingleServerHandlesEveryMessage) {
  const Measures measures = measured("");
  EXPECT_EQ(measures.busiest_server_messages, measures.of_clients.messages);
  EXPECT_EQ(measures.message_types.size(), 2U) << "a request and a response";
}

TEST(Measure, WarmLatenciesLeaveOutTheFirstSecond) {
  const OperationMeasures all = measured("").of_clients;
  EXPECT_GT(all.warm_latencies.size(), 0U);
  EXPECT_LT(all.warm_latencies.size(), all.latencies.size());
}

TEST(Measure, WhoeverIsCutOffIsNotServed) {
  const Measures measures = measured(
      "dose { fault: 'partition' slots: 6 odds_percent: 100 "
      "duration_ms { min: 900 max: 1500 } }",
      10);
  EXPECT_GT(measures.under_faults.time, 10s);
  EXPECT_GT(measures.under_faults.unserved * 10, measures.under_faults.time);
  EXPECT_LT(measures.in_peace.unserved * 10, measures.in_peace.time);
}

TEST(Measure, APercentileIsAValueThatIsThere) {
  EXPECT_EQ(percentile({}, 50), std::nullopt);
  EXPECT_EQ(percentile({3ms}, 99), 3ms);
  EXPECT_EQ(percentile({5ms, 1ms, 3ms}, 50), 3ms);
  EXPECT_EQ(percentile({5ms, 1ms, 3ms}, 100), 5ms);
}

}  // namespace
}  // namespace seedbed
