#include "sim/report/diagram.h"

#include <gtest/gtest.h>

#include "sim/report/text.h"
#include "tests/engine/report/lost_entry.h"
#include "tests/engine/report/nonsense.h"

namespace seedbed {
namespace {

constexpr size_t kMostLines = 40;  // a screen of 120x40

std::vector<std::string> diagram(const Story& story, const std::vector<Fact>& facts,
                                 EventIndex at) {
  const auto events = story.log().events();
  return draw(choose_scene(events, facts, at, story.names()), events, story.names());
}

void expect_well_formed(const std::vector<std::string>& lines) {
  EXPECT_LE(lines.size(), kMostLines);
  double before = -1;
  for (size_t i = 0; i < lines.size(); ++i) {
    EXPECT_LE(lines[i].size(), kReportWidth) << lines[i];
    for (const char c : lines[i]) EXPECT_TRUE(c >= ' ' && c <= '~') << lines[i];
    const bool goes_on = lines[i].find_first_of("0123456789") > 12;  // what did not fit above
    if (i == 0 || goes_on || lines[i].find("hidden)") != std::string::npos) continue;
    const double time = std::stod(lines[i]);
    EXPECT_GE(time, before) << lines[i];
    before = time;
  }
}

TEST(Diagram, OfAnyEventsFitsTheScreenInOrderOfTime) {
  Numbers numbers(1);
  for (int round = 0; round < 500; ++round) {
    const uint64_t count = numbers.below(200);
    const Story story = nonsense(numbers, 1 + numbers.below(12), count);
    std::vector<Fact> facts;
    for (uint64_t i = numbers.below(25); i > 0; --i) {
      const EventIndex index{numbers.below(count + 5)};
      facts.push_back(fact_at(story, index, "so it is"));
    }
    const auto lines = diagram(story, facts, EventIndex{numbers.below(count + 5)});
    expect_well_formed(lines);
  }
}

TEST(Diagram, OfTheSameEventsIsTheSame) {
  Numbers once(7);
  Numbers again(7);
  const Story one = nonsense(once, 5, 300);
  const Story other = nonsense(again, 5, 300);
  EXPECT_EQ(diagram(one, {}, EventIndex{250}), diagram(other, {}, EventIndex{250}));
}

TEST(Diagram, OfAnEmptyTraceIsEmpty) {
  const Story story({"n1"});
  EXPECT_TRUE(diagram(story, {}, kNoEvent).empty());
}

TEST(Diagram, FactsOfUnknownEventsAreStillRows) {
  const Story story({"n1", "n2"});
  const auto lines =
      diagram(story, {{.time = kStart + 3ms, .node = NodeId{2}, .text = "it was so"}}, kNoEvent);
  ASSERT_EQ(lines.size(), 2u);
  EXPECT_NE(lines[1].find("0.003 s"), std::string::npos);
  EXPECT_NE(lines[1].find("<- (1)"), std::string::npos);
}

TEST(Diagram, OfOneNodeHasOneColumn) {
  Story story({"n1"});
  story.probe(1, 1, "alone");
  const EventIndex end = story.machine(5, EventKind::kCrash, 1);
  const auto lines = diagram(story, {}, end);
  ASSERT_EQ(lines.size(), 3u);
  EXPECT_NE(lines[0].find("n1"), std::string::npos);
  EXPECT_NE(lines[1].find("alone"), std::string::npos);
  EXPECT_NE(lines[2].find("CRASH"), std::string::npos);
}

TEST(Diagram, EndsWhereItWasNoticedEvenAtTheFirstEvent) {
  Story story({"n1", "n2"});
  const EventIndex first = story.probe(0, 1, "wrong from the start");
  story.probe(1, 2, "later");
  const auto lines = diagram(story, {fact_at(story, first, "it is wrong")}, first);
  ASSERT_EQ(lines.size(), 2u);
  EXPECT_NE(lines[1].find("wrong from the start"), std::string::npos);
  EXPECT_NE(lines[1].find("<- (1)"), std::string::npos);
}

TEST(Diagram, OfTwelveNodesShowsThoseInvolved) {
  std::vector<std::string> names;
  for (int i = 1; i <= 12; ++i) names.push_back("n" + std::to_string(i));
  Story story(names);
  for (uint32_t node = 1; node <= 12; ++node) story.machine(0, EventKind::kCrash, node);
  for (uint32_t node = 1; node <= 12; ++node) story.machine(1, EventKind::kStart, node, 2);
  story.receive(12, story.send(10, 11, 4, "seedbed.demo.Vote"));
  const EventIndex elected = story.probe(12, 4, "LEADER t1");
  const Scene scene = choose_scene(story.log().events(), {fact_at(story, elected, "elected")},
                                   elected, story.names());
  EXPECT_EQ(scene.columns.size(), 7u);
  const auto shown = [&](uint32_t node) {
    return std::count(scene.columns.begin(), scene.columns.end(), NodeId{node}) == 1;
  };
  EXPECT_TRUE(shown(4) && shown(11));
}

TEST(Diagram, KeepsEveryFactAndWhatCausedIt) {
  const LostEntry run;
  const CheckResult check = run.result().checks.front();
  const Scene scene =
      choose_scene(run.story.log().events(), check.facts, check.event, run.story.names());
  std::vector<size_t> facts;
  std::string messages;
  for (const SceneRow& row : scene.rows) {
    facts.insert(facts.end(), row.facts.begin(), row.facts.end());
    if (row.event->kind == EventKind::kReceive) messages += std::string(row.event->caption) + ' ';
  }
  EXPECT_EQ(facts, (std::vector<size_t>{1, 2}));
  EXPECT_NE(messages.find("Put PutReply Vote VoteReply "), std::string::npos) << messages;
}

TEST(Diagram, DropsOfOneKindShareALine) {
  Story story({"n1", "n2"});
  for (int ms = 0; ms < 50; ++ms) story.drop(ms, 1, 2, "demo.Ping", DropReason::kLoss);
  const EventIndex end = story.probe(60, 2, "gave up");
  const auto lines = diagram(story, {fact_at(story, end, "")}, end);
  // n1 has no part in the end but for its messages, which never came.
  EXPECT_EQ(lines.size(), 2u);
  const EventIndex known = story.receive(70, story.send(65, 1, 2, "demo.Ping"));
  const auto both = diagram(story, {}, known);
  const auto drops = std::count_if(both.begin(), both.end(), [](const std::string& line) {
    return line.find("lost, 50 times") != std::string::npos;
  });
  EXPECT_EQ(drops, 1);
}

TEST(Diagram, AMessageIsOneArrowFromItsSenderToItsReceiver) {
  Story story({"n1", "n2", "n3"});
  const EventIndex end = story.receive(12, story.send(10, 3, 1, "demo.Ping"));
  const auto lines = diagram(story, {}, end);
  ASSERT_EQ(lines.size(), 2u);
  EXPECT_NE(lines[1].find("|<-------Ping---------|"), std::string::npos) << lines[1];
}

TEST(Diagram, PausedAndDeadNodesHaveTheirOwnLifelines) {
  Story story({"n1", "n2"});
  story.machine(1, EventKind::kPause, 1);
  story.machine(2, EventKind::kCrash, 2);
  story.machine(3, EventKind::kResume, 1);
  const EventIndex end = story.machine(4, EventKind::kStart, 2, 2);
  const auto lines = diagram(story, {}, end);
  ASSERT_EQ(lines.size(), 5u);
  EXPECT_NE(lines[2].find(':'), std::string::npos) << lines[2];
  EXPECT_EQ(lines[3].find_first_of("|:"), std::string::npos) << lines[3];
}

std::string joined(const std::vector<std::string>& lines) {
  std::string text;
  for (const std::string& line : lines) text += line + '\n';
  return text;
}

TEST(Diagram, SaysOnceWhatDoesNotChange) {
  Story story({"n1"});
  for (int ms = 0; ms < 9; ++ms) story.probe(ms, 1, "k1=2");
  const EventIndex end = story.probe(9, 1, "k1=0");
  const auto lines = diagram(story, {fact_at(story, end, "forgets k1")}, end);
  ASSERT_EQ(lines.size(), 4u) << joined(lines);
  EXPECT_NE(lines[1].find("k1=2"), std::string::npos);
}

TEST(Diagram, NamesATimeOfWhichNothingIsShown) {
  Story story({"n1"});
  const EventIndex decided = story.probe(100, 1, "drops entry 7");
  for (int ms = 200; ms < 5000; ms += 100) story.probe(ms, 1, "");
  const EventIndex noticed = story.probe(5000, 1, "has no entry 7");
  const auto lines =
      diagram(story, {fact_at(story, decided, ""), fact_at(story, noticed, "")}, noticed);
  EXPECT_NE(joined(lines).find("... 4.900 s later ..."), std::string::npos) << joined(lines);
}

TEST(Diagram, ShowsTheDecisionHoweverLongAgo) {
  Story story({"n1", "n2"});
  const EventIndex decided = story.probe(1, 2, "it began here");
  for (int ms = 2; ms < 200; ++ms)
    story.probe(ms, 1, "step " + std::string(static_cast<size_t>(ms), 'x'));
  const EventIndex noticed = story.probe(200, 1, "wrong");
  const auto events = story.log().events();
  const Scene scene = choose_scene(events, {fact_at(story, noticed, "")}, noticed, story.names(),
                                   {.decided = decided});
  ASSERT_FALSE(scene.rows.empty());
  EXPECT_EQ(scene.rows.front().index, decided);
}

TEST(Diagram, DrawsCrashesBetweenTwoFactsEvenIfTheFactsFillIt) {
  Story story({"n1", "n2"});
  story.machine(1, EventKind::kCrash, 2);
  story.machine(2, EventKind::kStart, 2, 2);
  const EventIndex first = story.probe(3, 2, "commit");
  for (int ms = 4; ms < 34; ++ms) {
    story.machine(ms, EventKind::kCrash, 1);
    story.machine(ms, EventKind::kStart, 1, 2);
  }
  const EventIndex second = story.probe(40, 2, "abort");
  const auto events = story.log().events();
  const Scene scene = choose_scene(events, {fact_at(story, first, ""), fact_at(story, second, "")},
                                   second, story.names(), {.rows = 2});
  ASSERT_EQ(scene.rows.size(), 3u);
  EXPECT_EQ(scene.rows[1].node, NodeId{1});
  const std::string text = joined(draw(scene, events, story.names()));
  EXPECT_NE(text.find("crashes 29 more times"), std::string::npos) << text;
}

TEST(Diagram, CountsEveryCrashAndLossBetweenFactsThatHasNoRow) {
  Story story({"n1", "n2", "n3"});
  const EventIndex first = story.probe(1, 1, "commit");
  story.invoke(1, 3, 1, {.function = "get"});  // a server that uses another system
  for (uint32_t node = 1; node <= 3; ++node) story.machine(2, EventKind::kCrash, node);
  story.fault(3, EventKind::kFaultBegin, 1, "wiped_disk", "n2", 2);
  const EventIndex second = story.probe(4, 1, "abort");
  const auto events = story.log().events();
  const Scene scene =
      choose_scene(events, {fact_at(story, first, ""), fact_at(story, second, "")}, second,
                   story.names(), {.rows = 2, .rows_with_losses = 2, .servers = 3});
  const auto lines = draw(scene, events, story.names());
  ASSERT_EQ(lines.size(), 4u);
  EXPECT_NE(lines[3].find("hidden: 3 crashes and 1 loss of data on n1 n2 n3;"), std::string::npos)
      << lines[3];
}

struct CrashAfterWrites {
  std::string_view reason;
  std::vector<std::string_view> survivors;
};

// The diagram of a node that writes 3 and 5 bytes without a sync, and crashes.
std::string diagram_of(const CrashAfterWrites& crash) {
  Story story({"n1"});
  const NodeId node{1};
  for (const uint64_t size : {3, 5}) {
    story.emit(
        1,
        {.kind = EventKind::kDiskSubmit, .node = node, .id = size, .value = size, .name = "log"});
  }
  const EventIndex end =
      story.emit(2, {.kind = EventKind::kCrash, .node = node, .bytes = crash.reason});
  for (const std::string_view bytes : crash.survivors) {
    story.emit(2, {.kind = EventKind::kDurable,
                   .node = node,
                   .peer = NodeId{static_cast<uint32_t>(DurableChange::kWrite)},
                   .name = "log",
                   .bytes = bytes});
  }
  return joined(diagram(story, {}, end));
}

TEST(Diagram, ACrashNamesTheWritesThatItLost) {
  EXPECT_NE(diagram_of({}).find("loses 2 writes to log (8 "), std::string::npos);
  EXPECT_NE(diagram_of({.survivors = {"abc"}}).find("loses 1 write to log (5 "), std::string::npos);
  EXPECT_NE(diagram_of({.survivors = {"abc", "de"}}).find("loses part of 1 write"),
            std::string::npos);
}

TEST(Diagram, ACrashLosesNothingIfItsWritesSurviveOrThePowerStaysOn) {
  EXPECT_EQ(diagram_of({.survivors = {"abc", "defgh"}}).find("loses"), std::string::npos);
  EXPECT_EQ(diagram_of({.reason = kProcessKilled}).find("loses"), std::string::npos);
}

TEST(Diagram, PrefersWhatTellsOfTheSame) {
  Story story({"n1", "n2"});
  const EventIndex other = story.probe(1, 1, "writes k7");
  for (int ms = 2; ms < 200; ++ms)
    story.probe(ms, 1, "step " + std::string(static_cast<size_t>(ms), 'x'));
  const EventIndex noticed = story.probe(200, 1, "wrong");
  const Scene scene = choose_scene(story.log().events(), {fact_at(story, noticed, "k7 is gone")},
                                   noticed, story.names());
  EXPECT_EQ(scene.rows.front().index, other);
}

TEST(Diagram, WhereAnEventSaysNothingTheFactDoes) {
  Story story({"n1"});
  const EventIndex end =
      story.emit(3, {.kind = EventKind::kDurable, .node = NodeId{1}, .name = "log"});
  const auto lines = diagram(story, {fact_at(story, end, "forgets all")}, end);
  EXPECT_NE(joined(lines).find("forgets all"), std::string::npos) << joined(lines);
}

TEST(Topics, AreNamesButNoNodes) {
  const std::vector<std::string> nodes{"world", "n1", "c8"};
  EXPECT_EQ(topics_of("n1 says that n1.1.9 wrote k1=\"c8.36\" at 0.5s.", nodes),
            (std::vector<std::string>{"n1.1.9", "k1", "c8.36"}));
}

TEST(Mentions, LooksForWholeWords) {
  EXPECT_TRUE(mentions("n1 n2 | n3", "n2"));
  EXPECT_TRUE(mentions("n3", "n3"));
  EXPECT_FALSE(mentions("n12 | n3", "n1"));
  EXPECT_FALSE(mentions("xn1", "n1"));
  EXPECT_FALSE(mentions("", ""));
}

}  // namespace
}  // namespace seedbed
