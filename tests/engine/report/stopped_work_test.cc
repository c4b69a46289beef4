// The section of a report that says where work has stopped.
#include "sim/report/stopped_work.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "tests/engine/report/story.h"

namespace seedbed {
namespace {

using Lines = std::vector<std::string>;

// The second put of c4 reaches n1, whose message to n2 is lost. Only the client retries.
class StoppedPut : public ::testing::Test {
 protected:
  void SetUp() override {
    story.invoke(1, 4, 1, Operation::put("x", "1"));
    story.receive(2, story.send(1, 4, 1, "demo.Put"));
    story.receive(3, story.send(2, 1, 2, "demo.Copy"));
    story.answer(4, 4, 1, Response::done());
    asked = story.invoke(10, 4, 2, Operation::put("x", "2"));
    story.receive(11, story.send(10, 4, 1, "demo.Put"));
    story.drop(11, 1, 2, "demo.Copy", DropReason::kLoss);
    story.machine(50, EventKind::kStart, 1, 2);
    story.machine(60, EventKind::kStart, 3, 2);
    for (const int64_t time : {100, 200, 300}) {
      story.receive(time, story.send(time, 4, 1, "demo.Put"));
      story.send(time, 3, 2, "demo.Heartbeat");
    }
  }

  StoppedWork found(const CheckResult* check) const {
    const RunResult result;
    const ReportInput input{.result = result,
                            .protocol = protocol,
                            .node_names = story.names(),
                            .servers = 3,
                            .events = story.log().events()};
    return stopped_work(input, check).value();
  }

  Story story{{"n1", "n2", "n3", "c4"}};
  ProtocolSpec protocol = story_protocol();
  EventIndex asked{};
};

TEST_F(StoppedPut, HasItsLastStepWhatWasDueAndWhatHasRepeated) {
  const StoppedWork work = found(nullptr);
  EXPECT_EQ(work.item, "of c4");
  EXPECT_EQ(work.last_step, "0.011 s  n1 sent Copy to n2");
  EXPECT_EQ(work.continuations, (Lines{"the recovery of n1, which restarted at 0.050 s",
                                       "a retry, because that message was dropped (loss)",
                                       "an answer to c4, or else a retry after its timeout"}));
  EXPECT_EQ(work.repetitions, Lines{"c4 sent Put to n1, 3 times until 0.300 s"});
}

TEST_F(StoppedPut, SaysWhetherTheTimersOfTheFailedCheckHaveActed) {
  protocol.continuations = {{"Progress", "the timer of the primary", "Copy"},
                            {"Progress", "the timeout of the client", "Put"},
                            {"LeaderCompleteness", "the election timer", "Vote"}};
  const CheckResult check{.name = "Progress", .facts = {fact_at(story, asked, "asks")}};
  const Lines due = found(&check).continuations;
  ASSERT_EQ(due.size(), 5U);
  EXPECT_EQ(due[3], "the timer of the primary; no Copy followed");
  EXPECT_EQ(due[4], "the timeout of the client; the last Put was sent at 0.300 s");
}

}  // namespace
}  // namespace seedbed
