// Protocols that embed Raft groups run Raft's checks on them.
#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "protocols/raft/spec.h"
#include "protocols/registry.h"
#include "sim/run/run.h"
#include "tests/commands/regressions/repository.h"
#include "tests/parameter_name.h"

namespace seedbed {
namespace {

// Each protocol also accepts Raft's planted bugs, which its groups then have.
const std::vector<ProtocolSpec>& with_bugs_of_raft() {
  static const std::vector<ProtocolSpec> kAll = [] {
    std::vector<ProtocolSpec> protocols = all_protocols();
    for (ProtocolSpec& protocol : protocols) {
      if (protocol.name == "raft") continue;
      for (const MutantSpec& mutant : raft::spec().mutants) {
        const auto names_it = [&](const CheckSpec& check) {
          return check.name == mutant.caught_by;
        };
        if (std::any_of(protocol.checks.begin(), protocol.checks.end(), names_it)) {
          protocol.mutants.push_back(mutant);
        }
      }
    }
    return protocols;
  }();
  return kAll;
}

Scenario load_with_bugs(const std::string& name) {
  const std::string path = repository() + "/scenarios/" + name + ".textproto";
  return parse_scenario(read_whole(path), name, path, with_bugs_of_raft());
}

CheckResult result_of(const RunResult& run, std::string_view name) {
  for (const CheckResult& check : run.checks) {
    if (check.name == name) return check;
  }
  return {};
}

class EmbeddedGroups : public ::testing::TestWithParam<std::string> {};

TEST_P(EmbeddedGroups, PassTheChecksOfRaft) {
  const RunResult run = Runner().run(load_with_bugs(GetParam()), 1);
  EXPECT_EQ(run.verdict, Verdict::kPass) << run.reason;
  for (const char* name : {"ElectionSafety", "VoteDurable", "LogMatching", "CommitQuorumDurable"}) {
    EXPECT_EQ(result_of(run, name).status, CheckStatus::kPass) << name;
  }
}

TEST_P(EmbeddedGroups, ShowABugOfRaftUnderTheCheckThatNamesIt) {
  Scenario scenario = load_with_bugs(GetParam());
  set_mutant(scenario, "raft.b10-vote-before-sync");
  const RunResult run = Runner().run(scenario, 1);
  EXPECT_EQ(run.verdict, Verdict::kViolation);
  EXPECT_EQ(result_of(run, "VoteDurable").status, CheckStatus::kViolation);
}

INSTANTIATE_TEST_SUITE_P(Protocols, EmbeddedGroups,
                         ::testing::Values("primary_backup/calm", "two_phase_commit/groups",
                                           "saga/orchestrators", "calvin/calm", "sharding/calm",
                                           "migration/calm"),
                         [](const auto& info) { return parameter_name(info.param); });

TEST(ProtocolsWithoutGroups, LeaveOutTheChecksOfRaft) {
  for (const char* name : {"two_phase_commit/calm", "saga/calm"}) {
    EXPECT_EQ(result_of(Runner().run(load_with_bugs(name), 1), "ElectionSafety").name, "") << name;
  }
}

}  // namespace
}  // namespace seedbed
