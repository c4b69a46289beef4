// CheckpointOK's comparison, with an orchestrator that has applied other records than the log has.
#include "protocols/saga/checks/checkpoint.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace seedbed::saga {
namespace {

std::vector<Record> log_of_an_aborted_saga() {
  const SagaId id{.client = 7, .number = 1};
  const std::string plan = Definition("trip").compensatable("book", {.by = "hotel"}).bytes();
  return {{.kind = Kind::kTakeOver, .token = 3},
          {.kind = Kind::kStart, .saga = id, .text = "a room", .plan = plan},
          {.kind = Kind::kStepStart, .saga = id},
          {.kind = Kind::kTurn, .saga = id, .text = "cancelled"},
          {.kind = Kind::kCompStart, .saga = id},
          {.kind = Kind::kEscalate, .saga = id},
          {.kind = Kind::kWriteOff, .saga = id},
          {.kind = Kind::kEnd, .saga = id}};
}

// Compares the first `length` records of that log with an orchestrator that has applied `applied`.
std::string difference_after(size_t length, const std::vector<Record>& applied) {
  const std::vector<Record> log = log_of_an_aborted_saga();
  ExpectedState expected;
  for (size_t i = 0; i < length; ++i) expected.apply({.record = log[i]});
  Orchestrator orchestrator{Definition()};
  EXPECT_TRUE(orchestrator.recover({}, applied));
  return first_difference(expected, orchestrator, orchestrator.bytes());
}

TEST(CheckpointModel, MatchesOnlyTheStateAfterTheSameRecords) {
  const std::vector<Record> log = log_of_an_aborted_saga();
  std::vector<Record> applied;
  for (const Record& record : log) {
    applied.push_back(record);
    for (size_t length = 0; length <= log.size(); ++length) {
      EXPECT_EQ(difference_after(length, applied).empty(), length == applied.size())
          << length << " logged, " << applied.size() << " applied";
    }
  }
}

TEST(CheckpointModel, NamesTheFieldThatDiffers) {
  std::vector<Record> applied = log_of_an_aborted_saga();
  applied[3].text.clear();
  EXPECT_EQ(difference_after(8, applied),
            "the last reason of c7 is empty, and should be cancelled");
  applied.resize(2);
  EXPECT_EQ(difference_after(3, applied), "c7.1 step 0 state is idle, and should be started");
  applied[1].plan = Definition("trip").pivot("book", {.by = "hotel"}).bytes();
  EXPECT_EQ(difference_after(2, applied),
            "c7.1 has another definition than the one that it began with");
}

}  // namespace
}  // namespace seedbed::saga
