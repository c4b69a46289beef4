// ConfigSteps, over events made by hand.
#include <gtest/gtest.h>

#include "protocols/raft/checks/invariants.h"
#include "protocols/raft/core/ready.h"
#include "protocols/raft/raft.pb.h"
#include "protocols/raft/server/convert.h"
#include "tests/systems/raft/checks/story.h"

namespace seedbed::raft {
namespace {

constexpr NodeId kLeader{1};

std::vector<NodeId> ids(std::initializer_list<uint32_t> numbers) {
  std::vector<NodeId> ids;
  for (const uint32_t number : numbers) ids.push_back(NodeId{number});
  return ids;
}

// A leader of term 2 that changes its configuration.
class Change {
 public:
  explicit Change(Term committed = Term{2}) {
    story_.says<wire::RoleChanged>(kLeader, [](wire::RoleChanged& change) {
      change.set_role(static_cast<uint32_t>(Role::kLeader));
      change.set_term(2);
    });
    commit(committed);
  }
  Change& to(const Configuration& next) {
    ++index_;
    story_.says<wire::ConfigurationChanged>(kLeader, [&](wire::ConfigurationChanged& change) {
      to_wire({.index = index_, .term = Term{2}}, change.mutable_at());
      to_wire(next, change.mutable_configuration());
    });
    return *this;
  }
  Change& commit(Term term = Term{2}) {
    story_.says<wire::CommitAdvanced>(kLeader, [&](wire::CommitAdvanced& advance) {
      to_wire({.index = index_, .term = term}, advance.mutable_through());
    });
    return *this;
  }
  std::string wrong() const { return story_.judge(make_config_steps(ids({1, 2, 3}))).message; }

 private:
  Story story_;
  LogIndex index_ = 0;
};

const Configuration kLearning{.voters = ids({1, 2, 3}), .learners = ids({4})};
const Configuration kJoint{
    .voters = ids({1, 2, 4}), .outgoing = ids({1, 2, 3}), .removed = ids({3})};
const Configuration kNew{.voters = ids({1, 2, 4}), .removed = ids({3})};

TEST(ConfigSteps, PassesJointConsensus) {
  EXPECT_EQ(Change().to(kLearning).commit().to(kJoint).commit().to(kNew).wrong(), "");
}

TEST(ConfigSteps, PassesAChangeOfOneVoter) {
  EXPECT_EQ(Change().to({.voters = ids({1, 2, 3, 4})}).wrong(), "");
}

TEST(ConfigSteps, NoticesAStepBeforeTheLastOneIsCommitted) {
  EXPECT_EQ(Change().to(kLearning).commit().to(kJoint).to(kNew).wrong(),
            "n1 goes on to configuration {n1 n2 n4} from {n1 n2 n4 | n1 n2 n3}, although the "
            "latter is not yet committed");
}

TEST(ConfigSteps, NoticesAChangeBeforeACommitInTheLeadersTerm) {
  EXPECT_EQ(Change(Term{1}).to(kLearning).wrong(),
            "n1 changed the membership before it had committed an entry of its own term");
}

TEST(ConfigSteps, NoticesWhoeverIsForgotten) {
  EXPECT_EQ(Change().to(kLearning).commit().to({.voters = ids({1, 2, 3})}).wrong(),
            "n1 goes on to configuration {n1 n2 n3} from {n1 n2 n3, learners n4}, and n4 is gone, "
            "although it was not removed");
}

TEST(ConfigSteps, NoticesSeveralVotersAtOnce) {
  EXPECT_EQ(Change().to({.voters = ids({1, 2, 3, 4, 5})}).wrong(),
            "n1 goes on to configuration {n1 n2 n3 n4 n5} from {n1 n2 n3}, and changes several "
            "voters at once");
}

}  // namespace
}  // namespace seedbed::raft
