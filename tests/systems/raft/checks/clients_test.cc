// AcknowledgedIsDurable, over events made by hand.
#include <gtest/gtest.h>

#include <memory>
#include <vector>

#include "protocols/raft/checks/by_sequence.h"
#include "protocols/raft/checks/invariants.h"
#include "tests/systems/raft/checks/story.h"

namespace seedbed::raft {
namespace {

// A client is told that its transaction is done, and no server has applied anything.
CheckResult acknowledged_out_of_nowhere(const TransactionStep& step) {
  const std::vector<NodeId> servers{NodeId{1}};
  const Operation operation = Operation::transaction({step});
  Story story;
  story.invokes(NodeId{2}, 2'000'001, operation);
  story.returns(NodeId{2}, 2'000'001, Response::transaction({step}));
  return story.judge(make_acknowledged_is_durable(std::make_shared<ServerLogs>(servers), servers,
                                                  Numbering::kCommands));
}

TEST(AcknowledgedIsDurable, WantsAnEntryForATransactionThatWrites) {
  EXPECT_EQ(acknowledged_out_of_nowhere(TransactionStep::write("x", "1")).message,
            "txn([write x 1]) was acknowledged, but no server has executed it");
}

TEST(AcknowledgedIsDurable, WantsNoneForATransactionThatOnlyReads) {
  EXPECT_EQ(acknowledged_out_of_nowhere(TransactionStep::read("x")).evaluated, 0u);
}

TEST(BySequence, KeepsTheFirstValueOfEachNumberInWhateverOrderTheyCome) {
  BySequence<uint64_t> first;
  for (const uint64_t number : {4, 5, 9, 7, 10, 1, 8}) {
    EXPECT_TRUE(first.try_emplace(number, 100 + number).second);
  }
  for (const uint64_t number : {1, 4, 5, 7, 8, 9, 10}) {
    EXPECT_EQ(first.try_emplace(number, 0), std::pair(100 + number, false));
    EXPECT_EQ(*first.find(number), 100 + number);
  }
  for (const uint64_t number : {0, 2, 6, 11}) EXPECT_EQ(first.find(number), nullptr);
}

}  // namespace
}  // namespace seedbed::raft
