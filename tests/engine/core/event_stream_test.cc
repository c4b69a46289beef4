#include "sim/core/event_stream.h"

#include <gtest/gtest.h>

#include <string>

namespace seedbed {
namespace {

constexpr uint64_t kVote = 11;
constexpr uint64_t kHeartbeat = 12;

// Subscribes to the sends of one type, or to everything, and records its name for each event.
class Reader final : public EventSink {
 public:
  Reader(char name, std::string& shown, uint64_t type = 0)
      : name_(name), shown_(shown), type_(type) {}
  bool needs(Topic topic) const override {
    return type_ == 0 || (topic.kind == EventKind::kSend && topic.type == type_);
  }
  void on_event(const TraceEvent&) override { shown_ += name_; }

 private:
  char name_;
  std::string& shown_;
  uint64_t type_;
};

class EventStreamTest : public ::testing::Test {
 protected:
  EventStreamTest() {
    for (Reader* reader : {&votes, &all, &heartbeats}) stream.watch(*reader);
  }
  std::string shown_to(EventKind kind, uint64_t type) {
    shown.clear();
    stream.emit({.kind = kind}, type);
    return shown;
  }

  std::string shown;
  Reader votes{'v', shown, kVote};
  Reader all{'a', shown};
  Reader heartbeats{'h', shown, kHeartbeat};
  EventStream stream;
};

TEST_F(EventStreamTest, ShowsATopicToThoseWhoNeedItInTheOrderInWhichTheyCame) {
  for (int time = 0; time < 2; ++time) {
    EXPECT_EQ(shown_to(EventKind::kSend, kVote), "va");
    EXPECT_EQ(shown_to(EventKind::kSend, kHeartbeat), "ah");
    EXPECT_EQ(shown_to(EventKind::kReceive, kVote), "a");
  }
}

TEST_F(EventStreamTest, ShowsAnEventWithoutATopicToAll) {
  EXPECT_EQ(shown_to(EventKind::kCrash, 0), "vah");
}

TEST_F(EventStreamTest, ShowsAKnownTopicToWhoComesLater) {
  EXPECT_EQ(shown_to(EventKind::kSend, kVote), "va");
  Reader late('l', shown, kVote);
  stream.watch(late);
  EXPECT_EQ(shown_to(EventKind::kSend, kVote), "val");
}

}  // namespace
}  // namespace seedbed
