#include "protocols/calvin/checks/state_difference.h"

#include <gtest/gtest.h>

#include <optional>
#include <vector>

#include "protocols/calvin/core/store.h"

namespace seedbed::calvin {
namespace {

// The expected state is a=2, b=1, c=3, d=3.
std::optional<StateDifference> difference_of(const Data& state) {
  const std::vector<Values> writes = {{{"a", "1"}, {"b", "1"}, {"e", "1"}},
                                      {{"a", "2"}, {"e", std::nullopt}},
                                      {{"c", "3"}, {"d", "3"}},
                                      {{"b", "4"}},
                                      {{"c", "5"}, {"d", "5"}, {"f", "5"}}};
  return find_difference(writes, 3, hash_of(state));
}

TEST(StateDifference, TheExpectedStateHasNone) {
  EXPECT_EQ(difference_of({{"a", "2"}, {"b", "1"}, {"c", "3"}, {"d", "3"}}), std::nullopt);
}

TEST(StateDifference, FindsAStateFromAnEarlierPosition) {
  const auto found = difference_of({{"a", "1"}, {"b", "1"}, {"e", "1"}});
  const Values actual = {{"a", "1"}, {"c", std::nullopt}, {"d", std::nullopt}, {"e", "1"}};
  const Values expected = {{"a", "2"}, {"c", "3"}, {"d", "3"}, {"e", std::nullopt}};
  EXPECT_EQ(found, (StateDifference{actual, expected}));
}

TEST(StateDifference, FindsADeleteThatWasNotApplied) {
  EXPECT_EQ(difference_of({{"a", "2"}, {"b", "1"}, {"c", "3"}, {"d", "3"}, {"e", "1"}}),
            (StateDifference{{{"e", "1"}}, {{"e", std::nullopt}}}));
}

TEST(StateDifference, FindsALostTransactionTogetherWithALaterOne) {
  const auto found =
      difference_of({{"a", "1"}, {"b", "1"}, {"c", "5"}, {"d", "5"}, {"e", "1"}, {"f", "5"}});
  ASSERT_TRUE(found.has_value());
  EXPECT_EQ(found->actual, (Values{{"a", "1"}, {"c", "5"}, {"d", "5"}, {"e", "1"}, {"f", "5"}}));
}

TEST(StateDifference, FindsNothingForAValueThatNoTransactionWrote) {
  EXPECT_EQ(difference_of({{"a", "9"}, {"b", "1"}, {"c", "3"}, {"d", "3"}}), std::nullopt);
}

}  // namespace
}  // namespace seedbed::calvin
