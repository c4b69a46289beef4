#include "sim/report/origin/trail.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "sim/report/origin/search_terms.h"
#include "tests/engine/report/nonsense.h"
#include "tests/engine/report/story.h"

namespace seedbed {
namespace {

class StateTrail : public testing::Test {
 protected:
  // Appends `event`, a millisecond after the one before.
  EventIndex emit(uint32_t node, StoredEvent event) {
    event.index = EventIndex{events_.size() + 1};
    event.time = kStart + std::ssize(events_) * 1ms;
    event.node = NodeId{node};
    events_.push_back(event);
    return event.index;
  }
  EventIndex store(uint32_t node, std::string_view content) {
    return emit(node, {.kind = EventKind::kDurable, .content = content});
  }
  // Returns the arrival.
  EventIndex gossip(uint32_t from, NodeId to, std::string_view content) {
    const uint64_t id = events_.size();
    const EventIndex sent =
        emit(from, {.kind = EventKind::kSend, .peer = to, .id = id, .content = content});
    return emit(number(to),
                {.cause = sent, .kind = EventKind::kReceive, .peer = NodeId{from}, .id = id});
  }

  // Ends the run with a finding on n1.
  ReportInput fail(const Contrast& contrast) {
    const EventIndex at = emit(1, {.kind = EventKind::kProbe, .caption = "checks"});
    result_.verdict = Verdict::kViolation;
    result_.reason_check = "Same";
    result_.reason = "k1 differs";
    result_.checks = {{.name = "Same",
                       .status = CheckStatus::kViolation,
                       .message = result_.reason,
                       .facts = {{at, events_.back().time, NodeId{1}, "differs"}},
                       .contrast = contrast,
                       .event = at}};
    ReportInput input = story_input(story_, result_);
    input.events = events_;
    return input;
  }
  std::vector<EventIndex> steps(const ReportInput& input) const {
    std::vector<EventIndex> indices;
    for (const TrailStep& step : find_trail(input, result_.checks[0]))
      indices.push_back(step.event->index);
    return indices;
  }

  Story story_{{"n1", "n2", "n3"}};
  std::vector<StoredEvent> events_;
  RunResult result_;
};

TEST_F(StateTrail, FollowsAValueThroughMessagesAndDrawsItsOriginHoweverOld) {
  store(3, "k1=7");  // the same value, but overwritten
  const std::vector<EventIndex> path{store(3, "k1=5"), store(3, "k1=7"),
                                     gossip(3, NodeId{2}, "k1=7"), gossip(2, NodeId{1}, "k1=7")};
  for (int i = 0; i < 2000; ++i) store(1, "k12=7");
  const ReportInput input = fail({.actual = "k1 = 7", .expected = "k1=5"});
  EXPECT_EQ(steps(input), path);
  const std::string text = render_failure(input, {.details = true});
  for (const char* part : {"n3  stores: k1=7  [earliest found with k1=7]", "<- (b)"})
    EXPECT_NE(text.find(part), std::string::npos) << text;
  EXPECT_EQ(render_brief(input, 12).find("(b)"), std::string::npos);
}

TEST_F(StateTrail, IgnoresTheSameValueUnderAnotherKey) {
  store(1, "k2 v=\"A\"");
  const ReportInput input = fail({.actual = "v=\"A\"",
                                  .decided = Fact{.event = EventIndex{2}, .node = NodeId{1}},
                                  .keys = {"k1"}});
  EXPECT_TRUE(steps(input).empty());
  EXPECT_EQ(render_failure(input).find("Came from"), std::string::npos);
}

TEST_F(StateTrail, IgnoresTheValueOfAnotherKeyInTheSameMessage) {
  gossip(2, NodeId{1}, R"(k1="B" k2="A")");
  const std::string text = render_failure(fail({.actual = "\"A\""}));
  EXPECT_EQ(text.find("earliest found"), std::string::npos) << text;
}

TEST_F(StateTrail, OfALostValueHasItsWriteTheCheckpointAndTheRestart) {
  const auto link = [&](std::string_view name) {
    return emit(1, {.kind = EventKind::kDurable,
                    .peer = NodeId{static_cast<uint32_t>(DurableChange::kLink)},
                    .id = 4,
                    .name = name});
  };
  link("checkpoint.new");
  const std::vector<EventIndex> path{store(1, "k1=5"), link("checkpoint"),
                                     emit(1, {.kind = EventKind::kCrash}),
                                     emit(1, {.kind = EventKind::kStart, .id = 2})};
  EXPECT_EQ(steps(fail({.actual = "nothing", .expected = "k1=5"})), path);
}

TEST_F(StateTrail, NamesTheFileOfACitedWriteThatHasNoWording) {
  const EventIndex write = emit(1, {.kind = EventKind::kDurable, .name = "checkpoint"});
  const Trail trail = find_trail(fail({}), {.facts = {{.event = write}}});
  ASSERT_EQ(trail.size(), 1u);
  EXPECT_EQ(trail[0].text, "changes the file checkpoint");
}

TEST_F(StateTrail, HasNoProbes) {
  emit(1, {.kind = EventKind::kReached, .name = "installed"});
  EXPECT_EQ(steps(fail({})), std::vector<EventIndex>());
}

TEST_F(StateTrail, OfAnyEventsIsBoundedAndEndsAtTheFact) {
  Numbers numbers(3);
  for (int round = 0; round < 100; ++round) {
    const Story story = nonsense(numbers, 3, 100);
    const EventIndex at{numbers.below(105)};
    const Trail trail = find_trail(story_input(story, result_),
                                   {.message = "k1 ] = \"",
                                    .facts = {{.event = at}},
                                    .contrast = {.actual = "== {\"x", .expected = ":"}});
    EXPECT_LE(trail.size(), 12u);
    for (const TrailStep& step : trail) EXPECT_LE(step.event->index, at);
  }
}

TEST(FindTerm, TakesNoPartOfADottedId) {
  EXPECT_TRUE(has_term("wrote c7.1.", "c7.1"));
  EXPECT_FALSE(has_term("c7.1.2 c7.12", "c7.1"));
  EXPECT_FALSE(has_term("1.4.1", "4.1"));
}

}  // namespace
}  // namespace seedbed
