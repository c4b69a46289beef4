#include "sim/explore/read_anomalies.h"

#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace seedbed {
namespace {

// Operations on one key. Each takes 10 ms, and times are in milliseconds.
class Anomalies : public ::testing::Test {
 protected:
  void add(int64_t at, Operation operation, Response response) {
    counter_.add({.operation = std::move(operation),
                  .response = std::move(response),
                  .invoked = EventIndex{static_cast<uint64_t>(at)},
                  .returned = EventIndex{static_cast<uint64_t>(at + 10)},
                  .invoked_at = kStart + 1ms * at,
                  .returned_at = kStart + 1ms * (at + 10)});
  }
  void put(int64_t at, const std::string& value, Response response = Response::done()) {
    add(at, Operation::put("k", value), std::move(response));
  }
  void get(int64_t at, const std::optional<std::string>& value) {
    add(at, Operation::get("k"), value ? Response::found(*value) : Response::absent());
  }
  ReadAnomalies count(const std::vector<FaultPeriod>& faults = {}) const {
    return counter_.count(faults);
  }

 private:
  AnomalyCounter counter_;
};

TEST_F(Anomalies, AGetThatOverlapsAPutMayReturnEitherValue) {
  put(100, "a");
  put(200, "b");
  get(202, "b");
  get(205, "a");
  EXPECT_EQ(count(), (ReadAnomalies{.reads = 2, .writes = 2}));
}

TEST_F(Anomalies, EitherOfTwoConcurrentPutsMayWin) {
  put(100, "a");
  put(105, "b");
  get(5000, "a");
  EXPECT_EQ(count(), (ReadAnomalies{.reads = 1, .writes = 2}));
}

TEST_F(Anomalies, APutOfUnknownOutcomeMayTakeEffectLateOrNever) {
  put(100, "a", Response::info("timeout"));
  get(3000, std::nullopt);
  put(4000, "b");
  get(9000, "a");
  EXPECT_EQ(count(), (ReadAnomalies{.reads = 2, .writes = 1}));
}

TEST_F(Anomalies, AWriteThatIsMissedOnlyAtFirstIsNotLost) {
  put(100, "a");
  put(200, "b");
  get(300, "a");
  get(400, std::nullopt);
  EXPECT_EQ(count(), (ReadAnomalies{.reads = 2, .stale_reads = 2, .writes = 2}));
}

TEST_F(Anomalies, EachWriteThatStaysMissingIsLostOnce) {
  put(100, "a");
  put(200, "b");
  put(300, "c");
  get(2000, "a");
  get(3000, "a");
  put(4000, "d");
  get(5000, "d");
  EXPECT_EQ(count(), (ReadAnomalies{.reads = 3, .stale_reads = 2, .writes = 4, .lost_writes = 2}));
}

TEST_F(Anomalies, AWriteThatALaterGetReturnsIsNotLost) {
  put(100, "a");
  get(2000, std::nullopt);
  EXPECT_EQ(count().lost_writes, 0U) << "one miss proves no loss";
  get(2500, std::nullopt);
  EXPECT_EQ(count().lost_writes, 1U);
  get(3000, "a");
  EXPECT_EQ(count().lost_writes, 0U);
}

TEST_F(Anomalies, AWriteIsNotLostIfItsSuccessorComesBack) {
  put(100, "a");
  put(200, "b");
  get(2000, std::nullopt);
  get(2500, std::nullopt);
  get(3000, "b");
  EXPECT_EQ(count().lost_writes, 0U);
}

TEST_F(Anomalies, AWriteMayBeAmongSiblings) {
  put(100, "a");
  get(2000, std::nullopt);
  get(2500, std::nullopt);
  get(3000, "{a, b}");
  EXPECT_EQ(count(), (ReadAnomalies{.reads = 3, .stale_reads = 2, .writes = 1}));
}

TEST_F(Anomalies, AGetSoonAfterAFaultProvesNoLoss) {
  put(100, "a");
  get(5000, std::nullopt);
  get(5100, std::nullopt);
  EXPECT_EQ(count({{.begin = kStart, .end = kStart + 4500ms}}).lost_writes, 0U);
  EXPECT_EQ(count({{.begin = kStart, .end = kStart + 3500ms}}).lost_writes, 1U);
}

TEST_F(Anomalies, AKeyWithADeleteIsNotJudged) {
  put(100, "a");
  add(200, Operation::erase("k"), Response::done());
  get(5000, std::nullopt);
  EXPECT_EQ(count(), ReadAnomalies{});
}

TEST_F(Anomalies, AKeyWithARepeatedValueIsNotJudged) {
  put(100, "a");
  put(200, "b");
  put(300, "a");
  get(5000, "a");
  EXPECT_EQ(count(), ReadAnomalies{});
}

TEST_F(Anomalies, ComponentsHaveSeparateKeys) {
  add(100, {.function = "left:put", .key = "k", .argument = "a"}, Response::done());
  add(200, {.function = "right:get", .key = "k"}, Response::absent());
  EXPECT_EQ(count().stale_reads, 0U);
  add(300, {.function = "left:get", .key = "k"}, Response::absent());
  EXPECT_EQ(count().stale_reads, 1U);
}

}  // namespace
}  // namespace seedbed
