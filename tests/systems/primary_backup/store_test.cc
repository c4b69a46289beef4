#include "protocols/primary_backup/store.h"

#include <gtest/gtest.h>

namespace seedbed::primary_backup {
namespace {

Command append(uint64_t sequence, std::string suffix) {
  return {.function = Function::kAppend,
          .client = 7,
          .sequence = sequence,
          .key = "k",
          .value = std::move(suffix),
          .expected = std::nullopt};
}

// The value after one write and then, under the same number or the next, another.
std::string after_two(Mutant mutant, uint64_t second) {
  Store store{Rules(mutant)};
  store.apply({1, Epoch{1}}, append(1, "a"));
  store.apply({2, Epoch{1}}, append(second, "b"));
  return *store.value("k");
}

TEST(Store, KnowsHowFarItHasCome) {
  Store store{Rules()};
  store.apply({1, Epoch{1}}, Command());
  store.apply({2, Epoch{3}}, append(1, "a"));
  EXPECT_EQ(store.applied(), (EntryId{2, Epoch{3}}));
  Store other{Rules()};
  EXPECT_FALSE(other.restore(store.applied(), "nonsense"));
  EXPECT_EQ(other.applied(), EntryId());
  ASSERT_TRUE(other.restore(store.applied(), store.data()));
  EXPECT_EQ(other.applied(), store.applied());
  EXPECT_EQ(other.hash(), store.hash());
  EXPECT_EQ(other.answered(7, 1), Status::kDone);
}

TEST(Store, BreaksTheRulesThatItsMutantBreaks) {
  EXPECT_EQ(after_two(Mutant::kNone, 2), "ab");
  EXPECT_EQ(after_two(Mutant::kMemo, 2), "a");
  EXPECT_EQ(after_two(Mutant::kNone, 1), "a");
  EXPECT_EQ(after_two(Mutant::kNoTable, 1), "ab");
}

}  // namespace
}  // namespace seedbed::primary_backup
