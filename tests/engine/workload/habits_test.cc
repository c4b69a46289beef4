// Occasional user behaviour that code tends not to expect.
#include <gtest/gtest.h>

#include <map>
#include <set>

#include "sim/workload/workload.h"

namespace seedbed {
namespace {

constexpr uint64_t kOperations = 4000;

std::vector<Operation> operations(const Habits& habits) {
  Choices choices(1);
  const auto workload = make_workload("register", choices, "c1", 50, habits);
  std::vector<Operation> all;
  for (uint64_t number = 1; number <= kOperations; ++number) all.push_back(workload->next(number));
  return all;
}

TEST(Habits, PutsNothingTheSameOrALot) {
  std::map<std::string, uint64_t> puts;
  size_t longest = 0;
  for (const Operation& operation : operations({.odd_values = 20})) {
    if (operation.function != kPut) continue;
    ++puts[operation.argument];
    longest = std::max(longest, operation.argument.size());
  }
  EXPECT_GT(puts[""], 20u);
  EXPECT_GT(puts["the same"], 20u);
  EXPECT_GT(longest, 40'000u);
  for (const Operation& operation : operations({})) {
    if (operation.function == kPut) {
      EXPECT_LT(operation.argument.size(), 10u);
    }
  }
}

TEST(Habits, ComesBackAtOnceToTheSameKey) {
  Choices choices(1);
  const auto workload = make_workload("register", choices, "c1", 50, {.at_once = 30});
  uint64_t at_once = 0;
  std::string before;
  for (uint64_t number = 1; number <= kOperations; ++number) {
    const std::string key = workload->next(number).key;
    if (workload->follows_at_once(number)) {
      ++at_once;
      EXPECT_EQ(key, before) << number;
    }
    before = key;
  }
  EXPECT_NEAR(static_cast<double>(at_once), kOperations * 0.3, kOperations * 0.05);
}

}  // namespace
}  // namespace seedbed
