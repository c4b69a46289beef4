// Encoding and decoding of whole texts, including malformed input.
#include <gtest/gtest.h>

#include "protocols/parts/text/text.h"
#include "tests/random.h"

namespace seedbed::text {
namespace {

constexpr clocks::ReplicaId kA = clocks::replica_of(NodeId{1}, 1);
constexpr clocks::ReplicaId kB = clocks::replica_of(NodeId{2}, 3);

Text sample() {
  Text text, other;
  other.apply(text.insert({kA, 1}, 0, "one two"));
  text.merge(other);
  other.insert({kB, 4}, 3, ", or");
  text.erase({kA, 2}, 0, 3);
  text.merge(other);
  Text away = other;
  away.insert({kB, 9}, 0, "what is missing");
  text.apply(away.insert({kB, 10}, 4, "?"));
  text.apply(away.erase({kB, 11}, 0, 4));
  return text;
}

TEST(TextState, IsReadAsItWasWritten) {
  const Text text = sample();
  const auto read = Text::from(text.state());
  ASSERT_TRUE(read.has_value());
  EXPECT_EQ(*read, text);
  EXPECT_EQ(read->content(), ", or two");
  EXPECT_EQ(read->waiting(), 5U);
  EXPECT_EQ(*Text::from(State()), Text());
}

// Typing costs a byte or two beyond the text, however it came about.
TEST(TextState, IsSmall) {
  Text text;
  for (uint64_t i = 0; i < 1000; ++i) text.insert({kA, 2 * i + 1}, i, "x");
  EXPECT_LT(text.state().ByteSizeLong(), 1050U);
  EXPECT_LT(text.memory(), 8000U);
}

TEST(TextState, IsRefusedIfItContradictsItself) {
  const State whole = sample().state();
  const auto refused = [&](auto change) {
    State state = whole;
    change(state);
    return !Text::from(state).has_value();
  };
  EXPECT_TRUE(refused([](State& state) { state.set_text("short"); }));
  EXPECT_TRUE(refused([](State& state) { state.set_pieces(0, 99); }));
  EXPECT_TRUE(refused([](State& state) { state.mutable_pieces()->RemoveLast(); }));
  EXPECT_TRUE(refused([](State& state) { state.mutable_runs()->RemoveLast(); }));
  EXPECT_TRUE(refused([](State& state) { state.set_replicas(1, 1'000'000'000'000); }));
  EXPECT_TRUE(refused([](State& state) { state.set_runs(1, 2); })) << "typed after itself";
}

TEST(TextState, HarmsNobodyWhateverIsInIt) {
  const State whole = sample().state();
  Random random(1);
  int read = 0;
  for (int i = 0; i < 5000; ++i) {
    State state = whole;
    for (uint64_t changes = 1 + random.below(3); changes > 0; --changes) {
      auto* const numbers = random.chance(500) ? state.mutable_runs() : state.mutable_pieces();
      const uint64_t number = random.next() >> random.below(64);
      numbers->Set(static_cast<int>(random.below(numbers->size())), number);
    }
    state.mutable_erased_ahead(0)->set_count(static_cast<uint32_t>(random.next()));
    if (const auto text = Text::from(state)) {
      ++read;
      Text merged = sample();
      merged.merge(*text);
      EXPECT_GE(merged.content().size(), 1U);
    }
  }
  EXPECT_GT(read, 0);
}

}  // namespace
}  // namespace seedbed::text
