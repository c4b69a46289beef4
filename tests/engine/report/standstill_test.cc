// The report of what the servers did during a stall.
#include "sim/report/standstill.h"

#include <gtest/gtest.h>

#include "tests/engine/report/story.h"

namespace seedbed {
namespace {

TEST(Standstill, TellsWhatEachServerDidMostSinceTheFaults) {
  Story story({"n1", "n2", "c1"});
  story.machine(0, EventKind::kStart, 1);
  story.machine(0, EventKind::kStart, 2);
  story.probe(1, 1, "commit 7");
  story.emit(10, {.kind = EventKind::kHeal});
  for (int term = 2; term < 9; ++term) {
    story.probe(10 * term, 1, "candidate t" + std::to_string(term));
    story.send(10 * term, 1, 2, "demo.Vote");
  }
  story.machine(90, EventKind::kCrash, 2);
  const RunResult result;
  const ReportInput input{.result = result,
                          .protocol = story.protocol(),
                          .node_names = story.names(),
                          .servers = 2,
                          .events = story.log().events()};
  const std::vector<Doings> doings = doings_of_servers(input);
  ASSERT_EQ(doings.size(), 2u);
  EXPECT_EQ(doings[0].state, "up");
  EXPECT_EQ(doings[0].most, "Vote to n2 (7 such); candidate t8 (7 such)");
  EXPECT_EQ(doings[1].state, "down since 0.090 s");
  EXPECT_EQ(doings[1].most, "");
}

}  // namespace
}  // namespace seedbed
