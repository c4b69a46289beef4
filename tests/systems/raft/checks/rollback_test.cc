// ConfigRollback: a server that was removed does not come back.
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

#include "protocols/raft/checks/invariants.h"
#include "protocols/raft/raft.pb.h"
#include "protocols/raft/server/convert.h"
#include "tests/systems/raft/checks/story.h"

namespace seedbed::raft {
namespace {

class ConfigRollbackTest : public testing::Test {
 protected:
  // The check's message after n1 has applied these configurations at consecutive indices.
  std::string message_after(const std::vector<Configuration>& configurations) const {
    Story story;
    EntryId entry{.index = 0, .term = Term{1}};
    for (const Configuration& configuration : configurations) {
      ++entry.index;
      story.says<wire::ConfigurationChanged>(n1, [&](wire::ConfigurationChanged& change) {
        to_wire(entry, change.mutable_at());
        to_wire(configuration, change.mutable_configuration());
      });
      story.says<wire::Applied>(
          n1, [&](wire::Applied& applied) { to_wire(entry, applied.mutable_entry()); });
    }
    const std::vector<NodeId> founders{n1, n2};
    return story.judge(make_config_rollback(std::make_shared<ServerLogs>(founders), founders))
        .message;
  }

  const NodeId n1{1};
  const NodeId n2{2};
  const Configuration removing{.voters = {n1}, .outgoing = {n1, n2}, .removed = {n2}};
  const Configuration removed{.voters = {n1}, .removed = {n2}};
};

TEST_F(ConfigRollbackTest, PassesASnapshotThatRepeatsAJointConfiguration) {
  EXPECT_EQ(message_after({removing, removing, removed}), "");
}

TEST_F(ConfigRollbackTest, NoticesARemovedServerThatIsAMemberAgain) {
  const Configuration back{.voters = {n1}, .learners = {n2}};
  EXPECT_TRUE(message_after({removing, back}).ends_with("but n2 was taken out before"));
  EXPECT_TRUE(message_after({removing, removed, back}).ends_with("but n2 was taken out before"));
}

}  // namespace
}  // namespace seedbed::raft
