// PromiseKept, LeaseBacked and LogTime, over events made by hand.
#include <gtest/gtest.h>

#include <memory>

#include "protocols/raft/checks/invariants.h"
#include "protocols/raft/core/ready.h"
#include "protocols/raft/kv/command.h"
#include "protocols/raft/raft.pb.h"
#include "tests/systems/raft/checks/story.h"

namespace seedbed::raft {
namespace {

constexpr NodeId kLeader{1};
constexpr LeaseTerms kTerms{.promise = 150ms, .drift_ppm = 20'000};
const std::vector<NodeId> kVoters{NodeId{1}, NodeId{2}, NodeId{3}};

// A round of heartbeats of term 2, which a follower answers at once.
void answer(Story& story, uint64_t round, NodeId follower) {
  story.reaches<wire::AppendEntries>(kLeader, follower, [&](wire::AppendEntries& append) {
    append.set_term(2);
    append.set_round(round);
  });
  story.sends<wire::AppendEntriesResponse>(follower, kLeader,
                                           [&](wire::AppendEntriesResponse& answer) {
                                             answer.set_term(2);
                                             answer.set_round(round);
                                           });
}

void use_lease(Story& story, Duration left) {
  story.says<wire::LeaseUsed>(kLeader, [&](wire::LeaseUsed& used) {
    used.set_term(2);
    used.set_left_ns(left.count());
  });
}

void name_successor(Story& story, NodeId successor) {
  story.sends<wire::TimeoutNow>(kLeader, successor,
                                [](wire::TimeoutNow& told) { told.set_term(2); });
}

void ask_for_vote(Story& story, NodeId candidate) {
  story.sends<wire::RequestVote>(candidate, kLeader, [](wire::RequestVote& request) {
    request.set_term(3);
    request.set_transfer(true);
  });
}

CheckResult backed(const Story& story) {
  return story.judge(make_lease_backed(kTerms, kVoters, std::make_shared<Promises>()));
}

CheckResult kept(const Story& story) {
  return story.judge(make_promise_kept(140ms, std::make_shared<Promises>()));
}

TEST(LeaseBacked, LetsALeaseEndBeforeThePromisesOfAQuorum) {
  Story story;
  answer(story.at(100ms), 1, NodeId{2});
  use_lease(story.at(110ms), 130ms);
  use_lease(story.at(240ms), 1ms);
  EXPECT_EQ(backed(story).status, CheckStatus::kPass) << backed(story).message;
}

TEST(LeaseBacked, NoticesALeaseThatIsCountedFromTheAnswer) {
  Story story;
  answer(story.at(100ms), 1, NodeId{2});
  use_lease(story.at(120ms), 144ms);
  EXPECT_EQ(backed(story).message,
            "n1 answers queries by a lease of term 2 that outlasts the promises of {n1 n2 n3}");
}

TEST(LeaseBacked, CountsVotersOnly) {
  Story story;
  answer(story.at(100ms), 1, NodeId{4});
  use_lease(story.at(110ms), 1ms);
  EXPECT_EQ(backed(story).status, CheckStatus::kViolation);
}

TEST(LeaseBacked, WantsNoLeaseOfALeaderThatHasNamedASuccessor) {
  Story story;
  answer(story.at(100ms), 1, NodeId{2});
  name_successor(story.at(110ms), NodeId{3});
  use_lease(story.at(111ms), 10ms);
  EXPECT_EQ(backed(story).message,
            "n1 answers queries by a lease of term 2, in which it has named a successor");
}

TEST(PromiseKept, ExcusesOnlyWhomALeaderHasNamed) {
  for (const bool named : {false, true}) {
    Story story;
    answer(story.at(100ms), 1, NodeId{2});
    if (named) name_successor(story, NodeId{2});
    ask_for_vote(story.at(150ms), NodeId{2});
    EXPECT_EQ(kept(story).status == CheckStatus::kViolation, !named);
  }
}

TEST(PromiseKept, EndsWithTime) {
  Story story;
  answer(story.at(100ms), 1, NodeId{2});
  ask_for_vote(story.at(240ms), NodeId{2});
  EXPECT_NE(kept(story).status, CheckStatus::kViolation);
}

TEST(LogTime, IsNeverAheadOfWhatHasPassed) {
  for (const Duration written : {1000ms, 1100ms}) {
    Story story;
    story.at(1s).sends<wire::AppendEntries>(kLeader, NodeId{2}, [&](wire::AppendEntries& append) {
      wire::Entry& entry = *append.add_entries();
      entry.set_index(1);
      entry.set_kind(static_cast<uint32_t>(EntryKind::kCommand));
      entry.set_data(stamp(LogTime(written), encode(KeepAlive{.session = 1})));
    });
    const CheckResult result = story.judge(make_log_time(20'000));
    EXPECT_EQ(result.status == CheckStatus::kViolation, written > 1s) << result.message;
  }
}

}  // namespace
}  // namespace seedbed::raft
