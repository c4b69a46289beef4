// The servers' packed representation agrees with plain maps of strings.
#include <gtest/gtest.h>

#include <cstdint>
#include <string>

#include "protocols/choreography/core/news.h"
#include "protocols/choreography/core/packed_letters.h"
#include "protocols/choreography/core/reactions.h"
#include "protocols/parts/services/packed_store.h"
#include "sim/core/hash.h"

namespace seedbed::choreography {
namespace {

News news_for(uint64_t step) {
  return {.order = "c7." + std::to_string(mix(step, 1) % 14),
          .what = static_cast<What>(static_cast<uint64_t>(What::kPlaced) + mix(step, 2) % 5),
          .step = mix(step, 3) % 2 == 0 ? "book" : "charge",
          .why = std::to_string(step),
          .input = std::string(step % 3, 'i')};
}

TEST(Packed, TheSameIsKnownFromAStoreAsFromItsEvents) {
  services::PackedStore store;
  services::Events heard;
  const Known of_map(heard, "c7.1");  // a view: it sees later changes
  for (uint64_t step = 0; step < 300; ++step) {
    services::Transaction transaction;
    transaction.heard = {to_event(news_for(step))};
    ASSERT_TRUE(store.take(services::kTransaction, encode(transaction)));
    heard.insert_or_assign(transaction.heard[0].key, transaction.heard[0].body);
    const Known of_table(store, "c7.1");
    const News asked = news_for(step + 1000);
    ASSERT_EQ(of_table.has(asked.step, asked.what), of_map.has(asked.step, asked.what));
    ASSERT_EQ(of_table.refusal(), of_map.refusal());
    ASSERT_EQ(of_table.input(), of_map.input());
  }
  EXPECT_TRUE(of_map.refusal().has_value());
}

TEST(Packed, LettersAreRestoredFromTheirCheckpoint) {
  PackedLetters letters;
  for (uint64_t step = 0; step < 300; ++step) {
    const auto type = static_cast<uint8_t>(kTaken + mix(step, 4) % 4);
    std::string payload = encode_number(mix(step, 5) % (letters.last() + 2));
    if (type == kTaken) payload = encode({{.to = "payment", .event = to_event(news_for(step))}});
    if (type == kRevived) payload.clear();
    ASSERT_TRUE(letters.take(type, payload));
    PackedLetters restored;
    ASSERT_TRUE(restored.restore(letters.bytes()));
    ASSERT_EQ(letters.all(), restored.all());
  }
}

}  // namespace
}  // namespace seedbed::choreography
