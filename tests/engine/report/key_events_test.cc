#include "sim/report/logs/key_events.h"

#include <gtest/gtest.h>

#include <string>

#include "sim/core/hash.h"
#include "sim/report/payload_fields.h"
#include "tests/engine/report/story.h"

namespace seedbed {
namespace {

using namespace std::string_literals;

class KeyEvents : public testing::Test {
 protected:
  // n1 sends `bytes`, which are received or dropped a millisecond later.
  void send(int64_t ms, NodeId to, const std::string& bytes, EventKind fate = EventKind::kReceive) {
    google::protobuf::BytesValue payload;
    payload.set_value(bytes);
    TraceEvent event{.kind = EventKind::kSend,
                     .node = NodeId{1},
                     .peer = to,
                     .id = ++messages_,
                     .name = "google.protobuf.BytesValue",
                     .payload = &payload};
    story_.emit(ms, event);
    event.kind = fate;
    event.value = static_cast<uint64_t>(DropReason::kLoss);
    if (fate == EventKind::kReceive) std::swap(event.node, event.peer);
    story_.emit(ms + 1, event);
  }

  std::string section(const CheckResult& finding) const {
    const RunResult result = story_result(story_);
    Page page;
    key_events(page, story_input(story_, result), finding, story_.last(), Ink(false));
    return page.take();
  }

  Story story_{{"n1", "n2", "n3"}};
  uint64_t messages_ = 0;
};

TEST_F(KeyEvents, AreFoundByTheirPayloadsAndShowEachCopysFate) {
  send(1, NodeId{2}, "k1");
  send(3, NodeId{3}, "k1", EventKind::kDrop);
  send(5, NodeId{2}, "k12");
  story_.emit(7, {.kind = EventKind::kCrash, .node = NodeId{2}});
  story_.emit(8, {.kind = EventKind::kCrash, .node = NodeId{3}});
  EXPECT_EQ(
      section({.contrast = {.keys = {"k1"}}}),
      "\n  Events that name k1\n"
      "    0.001 s  n1   sends BytesValue to n2 (0.002 s), n3 (dropped: loss) {value: \"k1\"}\n"
      "    0.007 s  n2   crashes\n");
  EXPECT_EQ(section({.message = "k2 is lost"}), "");
}

TEST_F(KeyEvents, OfALongRunKeepWhatLedToAnEarlyFactAndSayThatOthersAreLeftOut) {
  send(0, NodeId{2}, "k1 first");
  const Fact early{.event = story_.last()};
  for (int64_t i = 1; i <= 100; ++i) send(2 * i, NodeId{2}, "k1 " + std::to_string(i));
  const std::string text = section({.message = "k1 is lost", .facts = {early}});
  for (const char* part : {"k1 first", "(61 more)", "k1 100", "show --key"}) {
    EXPECT_NE(text.find(part), std::string::npos) << part << text;
  }
}

TEST_F(KeyEvents, CountALongRunOfOneLetter) {
  send(1, NodeId{2}, "k1 " + std::string(200, 'x') + "y");
  EXPECT_NE(section({.contrast = {.keys = {"k1"}}}).find("k1 xxx..(200 times)y"),
            std::string::npos);
}

std::string decoded(const std::string& bytes) {
  google::protobuf::BytesValue payload;
  payload.set_value(bytes);
  return decoded_payload(payload, 1000);
}

TEST(DecodedPayload, ShowsEmbeddedMessagesAndTheTextsOfOtherEncodings) {
  EXPECT_EQ(decoded("\x08\x07\x12\x04\x0a\x02k1"), "value: {1: 7, 2: {1: \"k1\"}}");
  EXPECT_EQ(decoded("\x02\0\0\0k1\x01"s), "value: <7 bytes with \"k1\">");
}

TEST(DecodedPayload, NeverHasControlCharacters) {
  for (uint64_t seed = 0; seed < 2000; ++seed) {
    std::string bytes;
    for (uint64_t i = 0; i < seed % 12; ++i) bytes += static_cast<char>(mix(seed, i) % 40);
    for (const char c : decoded(bytes)) ASSERT_GE(static_cast<unsigned char>(c), ' ') << seed;
  }
}

}  // namespace
}  // namespace seedbed
