// The example docs/examples/libraft, with Debian's library.
#include <gtest/gtest.h>

#include <fstream>
#include <sstream>
#include <string>
#include <vector>

#include "sim/explore/reproducer/reproducer.h"
#include "sim/run/branch/brancher.h"
#include "spec.h"
#include "tests/places/places.h"

namespace seedbed {
namespace {

class Libraft : public testing::Test {
 protected:
  static std::string read(const std::string& path) {
    std::stringstream text;
    text << std::ifstream(repository() + "/docs/examples/libraft/" + path).rdbuf();
    return text.str();
  }
  Scenario scenario(const std::string& name) const {
    return parse_scenario(read("scenarios/" + name + ".textproto"), name, name, protocols_);
  }
  RunResult replay_file(const std::string& name) {
    const std::string path = "reproducers/" + name + ".repro";
    const Reproducer reproducer = parse_reproducer(read(path), path, protocols_);
    RunResult result = replay(runner_, reproducer);
    EXPECT_EQ(result.reason, reproducer.message);
    EXPECT_EQ(result.stale, std::vector<std::string>());
    return result;
  }

  const std::vector<ProtocolSpec> protocols_{libraft::spec()};
  Runner runner_;
};

TEST_F(Libraft, PassesWithoutFaults) {
  for (const std::string& workload : protocols_.front().workloads) {
    Scenario calm = scenario("calm");
    set_field(calm, "workload.kind=" + workload);
    for (uint64_t seed = 1; seed <= 10; ++seed) {
      const RunResult result = runner_.run(calm, seed);
      EXPECT_EQ(result.verdict, Verdict::kPass) << workload << " " << seed << ": " << result.reason;
    }
  }
}

TEST_F(Libraft, LosesAnEntryOfAnOldTermThatItCommittedByCounting) {
  EXPECT_EQ(replay_file("old_term_commit").reason_check, "LeaderCompleteness");
}

TEST_F(Libraft, AcknowledgesALateWriteToTheNextLeader) {
  EXPECT_EQ(replay_file("late_write").reason_check, "CommitDurable");
}

TEST_F(Libraft, VotesTwiceDuringALeadershipTransfer) {
  EXPECT_EQ(replay_file("double_vote").reason_check, "VoteOnce");
}

TEST_F(Libraft, LosesAConfigurationThatAnEarlyMembershipChangeCommitted) {
  EXPECT_EQ(replay_file("early_membership_change").reason_check, "ConfigurationKept");
}

TEST_F(Libraft, AcknowledgesStaleEntriesInReplyToAHeartbeat) {
  EXPECT_EQ(replay_file("stale_heartbeat_reply").reason_check, "DirectAckDurable");
}

TEST_F(Libraft, ElectsNoLeaderWhileAPromotedServerRefusesToVote) {
  EXPECT_EQ(replay_file("promoted_server_refuses").verdict, Verdict::kLiveness);
}

TEST_F(Libraft, RunsDoNotDependOnAddressesOrOnUnwrittenMemory) {
  for (const char* name : {"everything", "membership", "stalls"}) {
    const Scenario faulty = scenario(name);
    for (uint64_t seed = 1; seed <= 10; ++seed) {
      const uint64_t hash = runner_.run(faulty, seed).trace_hash;
      EXPECT_EQ(runner_.run(faulty, seed, {.salt = seed, .alternate = true}).trace_hash, hash)
          << name << " " << seed;
    }
  }
}

// Each snapshot is restored after another branch has changed and freed the library's memory.
TEST_F(Libraft, ABranchFromASnapshotHasTheHashOfItsReplay) {
  Brancher brancher(runner_);
  const Scenario everything = scenario("everything");
  for (uint64_t seed = 1; seed <= 8; ++seed) {
    const auto trunk = make_trunk(resolve(everything, seed), seed);
    uint64_t previous = 0;
    for (uint64_t branch_seed = 101; branch_seed <= 103; ++branch_seed) {
      const std::vector branches{fresh_branch(trunk->scenario, kStart + 700ms, branch_seed)};
      const uint64_t hash = brancher.run(trunk, branches).trace_hash;
      const run::Script script = script_of(*trunk, branches);
      EXPECT_EQ(runner_.run(trunk->scenario, seed, {.script = &script}).trace_hash, hash) << seed;
      EXPECT_NE(hash, previous) << seed;
      previous = hash;
    }
  }
  if (has_arena(everything)) {
    EXPECT_GT(brancher.statistics().restored, 0u);
  }
}

}  // namespace
}  // namespace seedbed
