#include "protocols/parts/services/table.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocols/parts/services/fields.h"
#include "sim/core/bytes.h"
#include "sim/core/hash.h"

namespace seedbed::services {
namespace {

using Words = Table<std::string_view, std::string_view>;
using Pairs = std::vector<std::pair<std::string, std::string>>;

template <class Entries>
Pairs pairs_of(const Entries& entries) {
  Pairs pairs;
  for (const auto& [key, value] : entries) pairs.emplace_back(key, value);
  return pairs;
}

// Keys that share a prefix, are shorter or longer than a head, and contain the
// least and the greatest byte.
std::string key_for(uint64_t bits) {
  std::string key(std::string_view("money/charged/c7.12").substr(0, bits % 19));
  for (uint64_t left = (bits >> 8) % 3; left > 0; --left) {
    key += std::string_view("\0a\xff", 3)[(bits >> (16 * left)) % 3];
  }
  return key;
}

TEST(TableTest, DoesWhatAMapDoes) {
  Words table;
  std::map<std::string, std::string> map;
  for (uint64_t step = 0; step < 3000; ++step) {
    const std::string key = key_for(mix(step, 1));
    const uint64_t what = mix(step, 2) % 200;
    ASSERT_EQ(table.contains(key), map.contains(key));
    if (what == 0) {
      table.erase_through(key);
      map.erase(map.begin(), map.upper_bound(key));
    } else if (what < 50) {
      table.erase(key);
      map.erase(key);
    } else {
      map[key] = std::string(what % 40, 'v') + std::to_string(step);
      table.put(key, map[key]);
      ASSERT_EQ(table.find(key), map[key]);
    }
    if (step % 10 != 0) continue;
    ASSERT_EQ(pairs_of(table), pairs_of(map));
    Pairs later(map.lower_bound(key), map.end());
    ASSERT_EQ(pairs_of(table.from(key)), later);
    std::erase_if(later, [&](const auto& one) { return !one.first.starts_with(key); });
    ASSERT_EQ(pairs_of(table.starting_with(key)), later);
  }
}

TEST(TableTest, SortsNumbersAsNumbers) {
  Table<uint64_t, int64_t> table{{256, -1}, {1, 1}, {UINT64_MAX, 3}, {2, 2}};
  table.erase_through(1);
  std::vector<int64_t> values;
  for (const auto& [number, value] : table) values.push_back(value);
  EXPECT_EQ(values, (std::vector<int64_t>{2, -1, 3}));
}

TEST(TableTest, IsWrittenAsAListOfWhatStands) {
  Words table{{"b", "old"}, {"c", "gone"}, {"a", "1"}, {"b", "2"}};
  table.erase("c");
  ByteWriter out;
  table.write(out);
  EXPECT_EQ(out.size(), table.size_in_bytes());
  ByteReader as_list(out.bytes());
  EXPECT_EQ(pairs_of(List<Words::Entry>::read(as_list)), (Pairs{{"a", "1"}, {"b", "2"}}));
  EXPECT_TRUE(as_list.finished());
  ByteReader as_table(out.bytes());
  EXPECT_TRUE(Words::read(as_table) == table);
  ByteReader cut(out.bytes().substr(0, out.size() - 1));
  EXPECT_TRUE(List<Words::Entry>::read(cut).empty());
  EXPECT_FALSE(cut.ok());
}

TEST(TableTest, ReadsOnlyEntriesThatAreSortedAndUnique) {
  const auto reads = [](std::string_view first, std::string_view second) {
    ByteWriter out;
    out.u64(2);
    write_field(out, Words::Entry(first, "1"));
    write_field(out, Words::Entry(second, "2"));
    ByteReader in(out.bytes());
    const Words table = Words::read(in);
    return in.finished() && table.find(first) == "1" && table.find(second) == "2";
  };
  EXPECT_TRUE(reads("", "a"));
  EXPECT_TRUE(reads("money/charged/c7.12", "money/charged/c7.2"));
  EXPECT_FALSE(reads("b", "a"));
  EXPECT_FALSE(reads("a", "a"));
  EXPECT_FALSE(reads("money/charged/c7.2", "money/charged/c7.12"));
}

}  // namespace
}  // namespace seedbed::services
