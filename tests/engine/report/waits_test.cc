// What servers wait for at the end of a run without progress.
#include "sim/report/waits.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "tests/engine/report/story.h"

namespace seedbed {
namespace {

// Three servers and a client. The faults end at 1 s, and the run at 10 s.
class Waits : public ::testing::Test {
 protected:
  using Lines = std::vector<std::string>;

  Waits() {
    for (uint32_t node = 1; node <= 4; ++node) story_.machine(0, EventKind::kStart, node);
    story_.emit(1000, {.kind = EventKind::kHeal});
  }

  void deliver(int64_t ms, uint32_t from, uint32_t to, const std::string& type) {
    story_.receive(ms, story_.send(ms, from, to, type));
  }
  void disk(int64_t ms, EventKind kind, uint32_t node, uint64_t operation) {
    story_.emit(ms, {.kind = kind, .node = NodeId{node}, .id = operation, .name = "wal/log"});
  }
  std::vector<ServerWaits> at_the_end() {
    story_.emit(10'000, {.kind = EventKind::kEnd});
    return waits_of_servers(story_input(story_, story_result(story_)));
  }

  Story story_{{"n1", "n2", "n3", "c4"}};
};

TEST_F(Waits, AnUnansweredCallIsAWaitAndASingleMessageIsNot) {
  deliver(2000, 4, 1, "demo.Order");
  deliver(2001, 1, 2, "demo.Prepare.Request");
  deliver(2002, 3, 2, "demo.Notice");
  const auto servers = at_the_end();
  EXPECT_EQ(servers.at(0).waits, Lines({"an answer from n2 to Prepare, sent at 2.001 s",
                                        "has not answered Order from c4, sent at 2.000 s"}));
  EXPECT_EQ(servers.at(1).waits, Lines({"a first message: it has sent nothing since it started",
                                        "has not answered Prepare from n1, sent at 2.001 s"}));
  EXPECT_EQ(servers.at(2).waits,
            Lines({"no open request; it last sent Notice to n2 at 2.002 s, and "
                   "has not heard from it since"}));
}

TEST_F(Waits, ResentMessagesNameThePeersAndWhatBecameOfThem) {
  story_.machine(1500, EventKind::kCrash, 3);
  for (int64_t ms = 2000; ms < 10'000; ms += 1000) {
    story_.drop(ms, 1, 2, "demo.Vote", DropReason::kUnserved);
    story_.drop(ms, 1, 3, "demo.Vote", DropReason::kDown);
  }
  const auto servers = at_the_end();
  EXPECT_EQ(servers.at(0).waits, Lines({"an answer from n2 (dropped: unserved), n3 (down) to Vote, "
                                        "sent 8 times since 2.000 s"}));
  EXPECT_EQ(servers.at(2).state, "down since 1.500 s");
  EXPECT_EQ(servers.at(2).waits, Lines({"a restart"}));
}

TEST_F(Waits, ACallThatIsRefusedAgainAndAgainShowsTheRefusal) {
  for (int64_t ms = 2000; ms < 10'000; ms += 1000) {
    deliver(ms, 1, 2, "demo.Lock.Request");
    deliver(ms, 2, 1, "refusal");
  }
  const auto servers = at_the_end();
  EXPECT_EQ(servers.at(0).waits,
            Lines({"repeats Lock to n2, sent 8 times since 2.000 s; last from n2: refusal"}));
  EXPECT_TRUE(servers.at(1).waits.at(0).starts_with("no open request"));
}

TEST_F(Waits, OnlyDiskOperationsOfTheRunningProcessThatNeverCompletedCount) {
  for (uint32_t node = 1; node <= 3; ++node) disk(2000, EventKind::kDiskSubmit, node, 1);
  disk(2001, EventKind::kDiskComplete, 2, 1);
  story_.machine(3000, EventKind::kCrash, 3);
  story_.machine(3001, EventKind::kStart, 3, 2);
  const auto servers = at_the_end();
  EXPECT_EQ(servers.at(0).waits,
            Lines({"its disk: an operation on wal/log is pending since 2.000 s"}));
  EXPECT_TRUE(servers.at(1).waits.at(0).starts_with("a first message"));
  EXPECT_TRUE(servers.at(2).waits.at(0).starts_with("a first message"));
}

TEST_F(Waits, ACallThatIsStillInFlightOrWasMadeBeforeACrashIsNoWait) {
  deliver(2000, 1, 3, "demo.Prepare.Request");
  story_.machine(3000, EventKind::kCrash, 1);
  story_.machine(3001, EventKind::kStart, 1, 2);
  story_.machine(4000, EventKind::kPause, 3);
  story_.send(9999, 2, 1, "demo.Prepare.Request");
  const auto servers = at_the_end();
  EXPECT_TRUE(servers.at(0).waits.at(0).starts_with("a first message"));
  EXPECT_TRUE(servers.at(1).waits.at(0).starts_with("no open request"));
  EXPECT_EQ(servers.at(2).waits, Lines({"the end of a pause that began at 4.000 s"}));
}

}  // namespace
}  // namespace seedbed
