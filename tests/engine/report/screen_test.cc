#include "sim/report/screen.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "sim/report/text.h"
#include "tests/engine/report/story.h"

namespace seedbed {
namespace {

// n1 receives eight requests, each of which is a fact. n2 crashes after the fourth.
class ManyFacts : public testing::Test {
 protected:
  static constexpr int kFacts = 8;

  ManyFacts() {
    std::vector<Fact> facts;
    for (int i = 1; i <= kFacts; ++i) {
      const int64_t ms = int64_t{10} * i;
      const EventIndex arrival = story_.receive(ms, story_.send(ms, 3, 1, "demo.Put"));
      facts.push_back({arrival, kStart + ms * 1ms, NodeId{1}, "gets put " + std::to_string(i)});
      if (i == kFacts / 2) story_.emit(ms, {.kind = EventKind::kCrash, .node = NodeId{2}});
    }
    result_.verdict = Verdict::kViolation;
    result_.reason_check = "Same";
    result_.reason = "k1 differs";
    result_.checks = {{.name = "Same",
                       .status = CheckStatus::kViolation,
                       .message = result_.reason,
                       .facts = facts,
                       .event = story_.last()}};
  }

  // Expects that the report fits, and has all facts.
  std::string report_in(size_t lines) const {
    const std::string text = render_brief(story_input(story_, result_), lines);
    EXPECT_LE(height_of(text), lines) << text;
    for (int i = 1; i <= kFacts; ++i)
      EXPECT_NE(text.find("gets put " + std::to_string(i)), std::string::npos) << text;
    return text;
  }

  Story story_{{"n1", "n2", "c3"}};
  RunResult result_;
};

TEST_F(ManyFacts, LoseTheirArrowsAndThenTheirDiagramAsTheRoomShrinks) {
  const std::string whole = report_in(40);
  EXPECT_NE(whole.find("-Put-"), std::string::npos) << whole;

  const std::string without_arrows = report_in(height_of(whole) - 1);
  EXPECT_EQ(without_arrows.find("-Put-"), std::string::npos) << without_arrows;
  EXPECT_NE(without_arrows.find("CRASH"), std::string::npos) << without_arrows;

  const std::string table = report_in(height_of(without_arrows) - 1);
  EXPECT_EQ(table.find(">>"), std::string::npos) << table;
}

TEST(Screen, AWideLineCountsAsItWrapsButItsColoursDoNot) {
  const std::string full(report_width(), 'm');
  EXPECT_EQ(height_of(full + "\n\n"), 2U);
  EXPECT_EQ(height_of(full + "m\n"), 2U);
  EXPECT_EQ(height_of(Ink(true).bad(full) + "\n"), 1U);
}

}  // namespace
}  // namespace seedbed
