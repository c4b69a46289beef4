// Laws that hold for any edits and any delivery order.
#include <gtest/gtest.h>

#include <array>
#include <string>

#include "tests/systems/text/meeting.h"

namespace seedbed::text {
namespace {

constexpr uint64_t kSeeds = 300;

TEST(TextLaws, AllWhoHeardTheSameHaveWhatTheDefinitionSays) {
  for (uint64_t seed = 1; seed <= kSeeds; ++seed) {
    ASSERT_EQ(Meeting(seed, Rules()).run(), "") << "seed " << seed;
  }
}

Text merged(Text a, const Text& b) {
  a.merge(b);
  return a;
}

TEST(TextLaws, MergingIsAJoin) {
  Random random(1);
  for (int round = 0; round < 50; ++round) {
    std::array<Text, 3> texts;
    for (uint64_t update = 1; update <= 20; ++update) {
      const uint64_t author = random.below(3);
      Text& text = texts[author];
      const clocks::Dot dot{clocks::replica_of(NodeId{static_cast<uint32_t>(author)}, 1), update};
      const size_t at = random.below(text.size() + 1);
      if (random.chance(300)) {
        text.erase(dot, at, 2);
      } else {
        text.insert(dot, at, "ab");
      }
      if (random.chance(200)) text.merge(texts[random.below(3)]);
    }
    const auto& [a, b, c] = texts;
    EXPECT_EQ(merged(a, b), merged(b, a));
    EXPECT_EQ(merged(merged(a, b), c), merged(a, merged(b, c)));
    EXPECT_EQ(merged(merged(a, b), b), merged(a, b));
  }
}

TEST(TextLaws, PlantedMistakesAreCaught) {
  for (const Mutant mutant :
       {Mutant::kNoRightOrigin, Mutant::kArrival, Mutant::kNoWaiting, Mutant::kByPosition}) {
    uint64_t seed = 1;
    while (seed <= kSeeds && Meeting(seed, Rules(mutant)).run().empty()) ++seed;
    EXPECT_LE(seed, kSeeds) << static_cast<int>(mutant);
    RecordProperty("seed" + std::to_string(static_cast<int>(mutant)), std::to_string(seed));
  }
}

}  // namespace
}  // namespace seedbed::text
