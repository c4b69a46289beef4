#include <gtest/gtest.h>

#include "protocols/choreography/core/packed_letters.h"

namespace seedbed::choreography {
namespace {

PackedLetters two_letters() {
  PackedLetters letters;
  const Letter one{.to = "payment", .event = {.key = "c7.1/book/done", .body = "x"}};
  const Letter other{.to = "monitor", .event = one.event};
  EXPECT_TRUE(letters.take(kTaken, encode({one, other})));
  return letters;
}

TEST(LettersTest, ALetterStaysUntilItIsDelivered) {
  PackedLetters letters = two_letters();
  EXPECT_TRUE(letters.has("payment", "c7.1/book/done"));
  EXPECT_TRUE(letters.take(kDelivered, encode_number(1)));
  EXPECT_FALSE(letters.has("payment", "c7.1/book/done"));
  EXPECT_TRUE(letters.has("monitor", "c7.1/book/done"));
}

TEST(LettersTest, ADeadLetterStaysAndCanBeRevived) {
  PackedLetters letters = two_letters();
  EXPECT_TRUE(letters.take(kDied, encode_number(2)));
  EXPECT_EQ(letters.all().find(2)->state, LetterState::kDead);
  EXPECT_TRUE(letters.take(kRevived, {}));
  EXPECT_EQ(letters.all().find(2)->state, LetterState::kByHand);
  EXPECT_EQ(letters.all().find(1)->state, LetterState::kWaits);
}

TEST(LettersTest, AreTheSameAfterTheirBytes) {
  const PackedLetters letters = two_letters();
  PackedLetters other;
  ASSERT_TRUE(other.restore(letters.bytes()));
  EXPECT_EQ(other.all(), letters.all());
  EXPECT_EQ(other.last(), letters.last());
  EXPECT_FALSE(other.restore("nonsense"));
  EXPECT_FALSE(other.take(kTaken, "nonsense"));
}

}  // namespace
}  // namespace seedbed::choreography
