// QueryConfirmed, over events made by hand.
#include <gtest/gtest.h>

#include <string>

#include "protocols/raft/checks/invariants.h"
#include "protocols/raft/raft.pb.h"
#include "tests/systems/raft/checks/story.h"

namespace seedbed::raft {
namespace {

constexpr NodeId kLeader{1};
constexpr NodeId kFollower{2};
const std::vector<NodeId> kVoters{kLeader, kFollower, NodeId{3}};

void hear(Story& story, uint64_t round) {
  story.reaches<wire::AppendEntries>(kLeader, kFollower, [&](wire::AppendEntries& append) {
    append.set_term(2);
    append.set_round(round);
  });
}

void answer(Story& story, uint64_t round) {
  story.sends<wire::AppendEntriesResponse>(kFollower, kLeader,
                                           [&](wire::AppendEntriesResponse& answer) {
                                             answer.set_term(2);
                                             answer.set_round(round);
                                           });
}

void ask(Story& story, NodeId server) {
  story.says<wire::QueryAsked>(server, [](wire::QueryAsked& asked) { asked.set_id(7); });
}

void serve(Story& story, NodeId server) {
  story.says<wire::QueryServed>(server, [](wire::QueryServed& served) { served.set_id(7); });
}

std::string wrong(const Story& story) {
  return story.judge(make_query_confirmed(kVoters, std::make_shared<Promises>())).message;
}

TEST(QueryConfirmed, NeedsARoundThatReachesAQuorumAfterTheQuery) {
  for (const bool late : {false, true}) {
    Story story;
    if (late) hear(story.at(10ms), 1);
    ask(story.at(20ms), kLeader);
    if (!late) hear(story.at(30ms), 1);
    answer(story.at(40ms), 1);
    serve(story.at(50ms), kLeader);
    EXPECT_EQ(wrong(story), late ? "n1 lets a query be answered, although no quorum of {n1 n2 n3} "
                                   "has taken it for the leader since that came"
                                 : "");
  }
}

TEST(QueryConfirmed, HoldsForTheQueriesOfFollowersToo) {
  for (const bool asks_others : {false, true}) {
    Story story;
    ask(story.at(20ms), kFollower);
    if (asks_others) {
      hear(story.at(30ms), 1);
      answer(story, 1);
    }
    story.at(40ms).sends<wire::ReadIndexResponse>(
        kLeader, kFollower, [](wire::ReadIndexResponse& index) { index.set_id(7); });
    serve(story.at(50ms), kFollower);
    EXPECT_EQ(wrong(story).empty(), asks_others);
  }
}

TEST(QueryConfirmed, TakesNoAnswerThatCameBeforeTheQuery) {
  Story story;
  hear(story.at(10ms), 1);
  answer(story, 1);
  story.sends<wire::ReadIndexResponse>(kLeader, kFollower,
                                       [](wire::ReadIndexResponse& index) { index.set_id(7); });
  ask(story.at(20ms), kFollower);
  serve(story.at(30ms), kFollower);
  EXPECT_EQ(wrong(story),
            "n2 lets a query be answered, although no quorum of {n1 n2 n3} has taken "
            "it for the leader since that came");
}

}  // namespace
}  // namespace seedbed::raft
