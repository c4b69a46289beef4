// Plants generic bugs in every protocol that has a disk. Its mixed scenario
// must detect those that break durability within a few seeds.
#include "sim/world/sabotage.h"

#include <gtest/gtest.h>

#include <fstream>
#include <sstream>

#include "protocols/registry.h"
#include "sim/run/run.h"
#include "tests/budget/processor_time.h"
#include "tests/places/places.h"

namespace seedbed {
namespace {

struct Mixed {
  std::string protocol;
  std::string scenario;
};

class SabotagedScenario : public ::testing::TestWithParam<Mixed> {
 protected:
  void SetUp() override { RecordProperty(kCountsFor, GetParam().protocol); }

  // The first of a few seeds whose run breaks a promise; 0 if none does.
  uint64_t noticed_with(std::string_view sabotage) {
    constexpr uint64_t kSeeds = 6;
    Scenario scenario = mixed();
    set_mutant(scenario, sabotage);
    for (uint64_t seed = 1; seed <= kSeeds; ++seed) {
      const Verdict verdict = runner_.run(scenario, seed).verdict;
      if (verdict == Verdict::kViolation || verdict == Verdict::kLiveness) return seed;
    }
    return 0;
  }

 private:
  Scenario mixed() const {
    static const std::vector<ProtocolSpec> protocols = all_protocols();
    const std::string path =
        std::string(repository()) + "/scenarios/" + GetParam().scenario + ".textproto";
    std::stringstream text;
    text << std::ifstream(path).rdbuf();
    return parse_scenario(text.str(), GetParam().scenario, path, protocols);
  }

  Runner runner_;
};

TEST_P(SabotagedScenario, NoticesWhatLosesPromises) {
  for (const std::string_view sabotage : {"sabotage.skipped-sync", "sabotage.skipped-name-sync",
                                          "sabotage.forgotten-file", "sabotage.old-files"}) {
    EXPECT_NE(noticed_with(sabotage), 0u) << sabotage;
  }
}

INSTANTIATE_TEST_SUITE_P(
    All, SabotagedScenario,
    ::testing::Values(
        Mixed{"crdt_counter", "crdt/swarm"}, Mixed{"crdt", "crdt/swarm_objects"},
        Mixed{"dynamo", "dynamo/everything"}, Mixed{"evidence", "evidence/everything"},
        Mixed{"modes", "modes/everything"}, Mixed{"isolation", "isolation/everything"},
        Mixed{"outbox", "outbox/everything"}, Mixed{"primary_backup", "primary_backup/everything"},
        Mixed{"raft", "raft/everything"}, Mixed{"redis_cluster", "redis_cluster/everything"},
        Mixed{"saga", "saga/everything"}, Mixed{"spanner", "spanner/everything"},
        Mixed{"two_phase_commit", "two_phase_commit/everything"}),
    [](const auto& info) { return info.param.protocol; });

}  // namespace
}  // namespace seedbed
