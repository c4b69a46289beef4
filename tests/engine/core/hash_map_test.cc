#include "sim/core/hash_map.h"

#include <gtest/gtest.h>

#include <map>
#include <set>
#include <stdexcept>
#include <string>

#include "tests/random.h"

namespace seedbed {
namespace {

// A key type whose values all have the same hash.
struct Colliding {
  uint64_t number = 0;
  static auto fields() { return std::tuple(7); }
  auto operator<=>(const Colliding&) const = default;
};

template <class Key, class MakeKey>
void expect_as_a_tree(MakeKey make_key) {
  Random random(1);
  HashMap<Key, uint64_t> map;
  std::map<Key, uint64_t> tree;
  for (uint64_t step = 0; step < 5000; ++step) {
    const Key key = make_key(random.below(300));
    ASSERT_EQ(map.contains(key), tree.contains(key));
    if (random.chance(600)) {
      ASSERT_EQ(map.try_emplace(key, step).second, tree.try_emplace(key, step).second);
      ASSERT_EQ(map.at(key), tree.at(key));
    } else if (random.chance(980)) {
      ASSERT_EQ(map.erase(key), tree.erase(key) == 1);
    } else if (random.chance(900)) {
      const auto goes = [](const auto& entry) { return entry.second % 3 == 0; };
      map.erase_if(goes);
      std::erase_if(tree, goes);
    } else {
      map.clear();
      tree.clear();
    }
    ASSERT_EQ(map.size(), tree.size());
  }
  const auto all = map.in_order();
  EXPECT_TRUE(std::equal(all.begin(), all.end(), tree.begin(), tree.end(),
                         [](const auto* one, const auto& other) { return *one == other; }));
}

TEST(HashMap, HoldsWhatATreeHolds) {
  expect_as_a_tree<uint64_t>([](uint64_t n) { return n; });
  expect_as_a_tree<std::string>(
      [](uint64_t n) { return std::string(n % 20, static_cast<char>(n / 20)); });
  expect_as_a_tree<Colliding>([](uint64_t n) { return Colliding{n}; });
  expect_as_a_tree<std::pair<uint64_t, std::vector<uint64_t>>>(
      [](uint64_t n) { return std::pair(n % 3, std::vector<uint64_t>(n % 5, n)); });
}

TEST(HashMap, KeepsItsValuesInPlaceWhileItGrows) {
  HashMap<int, int> map;
  const int* first = &map[0];
  for (int key = 1; key < 1000; ++key) map[key] = key;
  EXPECT_EQ(first, &map.at(0));
  EXPECT_THROW(map.at(1000), std::out_of_range);
}

TEST(HashMap, IsAValue) {
  HashMap<std::string, int> map;
  map["a"] = 1;
  HashMap<std::string, int> copy = map;
  EXPECT_TRUE(copy == map);
  copy["a"] = 2;
  EXPECT_FALSE(copy == map);
  copy = map;
  copy["b"] = 1;
  EXPECT_FALSE(map == copy);
  const HashMap<std::string, int> moved = std::move(copy);
  EXPECT_EQ(moved.size(), 2u);
}

TEST(HashMap, SpreadsKeysThatAreNearlyTheSame) {
  std::set<uint64_t> of_names;
  std::set<uint64_t> of_pairs;
  for (uint64_t n = 0; n < 1024; ++n) {
    of_names.insert(key_hash(std::string("accounts/").append(std::to_string(n))) >> 52);
    of_pairs.insert(key_hash(std::pair(n / 32, n % 32)) >> 52);
  }
  // A random hash would fill 906 of the 4,096 buckets.
  EXPECT_GT(of_names.size(), 800u);
  EXPECT_GT(of_pairs.size(), 800u);
}

}  // namespace
}  // namespace seedbed
