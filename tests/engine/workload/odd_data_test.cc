// Keys and values that are legal, and that code often mishandles.
#include "sim/workload/odd_data.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "sim/workload/workload.h"

namespace seedbed {
namespace {

// The keys and values of a few thousand operations.
std::set<std::string> texts_of(std::string_view kind, uint64_t percent) {
  Choices choices(1);
  const auto workload = make_workload(kind, choices, "c1", 12, {.odd_data = percent});
  std::set<std::string> texts;
  for (uint64_t number = 1; number <= 2000; ++number) {
    const Operation operation = workload->next(number);
    if (operation.steps.empty() && operation.accounts.empty()) texts.insert(operation.key);
    if (operation.function == kPut) texts.insert(operation.argument);
    texts.insert(operation.accounts.begin(), operation.accounts.end());
    for (const TransactionStep& step : operation.steps) texts.insert(step.key);
  }
  return texts;
}

bool is_long(const std::string& text) { return text.size() > 255; }
bool is_not_ascii(const std::string& text) {
  return std::any_of(text.begin(), text.end(), [](char c) { return (c & 0x80) != 0; });
}

TEST(OddData, EveryWorkloadHasLongAndNonAsciiTextsOnlyWhenAsked) {
  for (const WorkloadKind& kind : workload_kinds()) {
    const std::set<std::string> odd = texts_of(kind.name, 100);
    EXPECT_TRUE(std::any_of(odd.begin(), odd.end(), is_long)) << kind.name;
    EXPECT_TRUE(std::any_of(odd.begin(), odd.end(), is_not_ascii)) << kind.name;
    const std::set<std::string> plain = texts_of(kind.name, 0);
    EXPECT_TRUE(std::none_of(plain.begin(), plain.end(), is_long)) << kind.name;
  }
}

TEST(OddData, ClientsAgreeOnKeysAndNoTwoIndexesShareOne) {
  for (uint64_t seed = 1; seed <= 50; ++seed) {
    Choices choices(seed);
    const workloads::OddData one(choices, "c1", 70);
    const workloads::OddData other(choices, "c2", 70);
    std::set<std::string> keys;
    std::set<std::string> names;
    for (uint64_t index = 1; index <= 200; ++index) {
      EXPECT_EQ(one.key(index), other.key(index));
      EXPECT_TRUE(keys.insert(one.key(index)).second) << index;
      EXPECT_TRUE(names.insert(one.name("a", index)).second) << index;
    }
  }
}

TEST(OddData, HasTheEmptyKeyAndKeysThatArePrefixesOfOthers) {
  const std::set<std::string> texts = texts_of("register", 100);
  for (const char* key : {"", "k", "kk", "K", "the same"}) EXPECT_TRUE(texts.contains(key)) << key;
}

TEST(OddData, ADeleteIsFollowedByAnInsertOfTheSameKey) {
  Choices choices(1);
  const auto workload = make_workload("register", choices, "c1", 50, {.odd_data = 100});
  size_t deletes = 0;
  Operation before;
  for (uint64_t number = 1; number <= 1000; ++number) {
    const Operation operation = workload->next(number);
    if (before.function == kDelete) {
      ++deletes;
      EXPECT_EQ(operation.function, kPut);
      EXPECT_EQ(operation.key, before.key);
    }
    before = operation;
  }
  EXPECT_GT(deletes, 20u);
}

TEST(OddData, MapsNestManyLevelsDeep) {
  std::set<int64_t> depths;
  for (const std::string& key : texts_of("objects", 100)) {
    if (key.starts_with("map:")) depths.insert(std::ranges::count(key, '/'));
  }
  EXPECT_GE(depths.size(), 6U);
}

}  // namespace
}  // namespace seedbed
