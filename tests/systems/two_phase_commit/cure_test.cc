// The weakness of two-phase commit and its cure, as the same seeds show them: a coordinator is gone
// for good, alone or with a group that stands for it.
#include <gtest/gtest.h>

#include <array>
#include <fstream>
#include <sstream>

#include "protocols/two_phase_commit/spec.h"
#include "sim/explore/measure.h"
#include "tests/places/places.h"

namespace seedbed::two_phase_commit {
namespace {

constexpr Duration kElectionTimeout = 150ms;  // of groups, unless a scenario says otherwise

Measures measure_scenario(const std::string& name, uint64_t count) {
  static const std::array<ProtocolSpec, 1> kProtocols{spec()};
  std::ifstream file(repository() + "/scenarios/" + name + ".textproto");
  std::stringstream text;
  text << file.rdbuf();
  return measure(parse_scenario(text.str(), name, name, kProtocols), {.count = count});
}

TEST(CureTest, WithoutGroupsLocksAreHeldToTheEnd) {
  const Measures alone = measure_scenario("two_phase_commit/coordinator_lost", 40);
  EXPECT_GT(alone.spans.at("in doubt").open, 0u);
  EXPECT_GT(alone.spans.at("lock in doubt").open, 0u);
  EXPECT_GT(percentile(alone.spans.at("lock in doubt").lengths, 100), 10s);
  EXPECT_GT(alone.verdicts[static_cast<size_t>(Verdict::kExpectedWeakness)], 0u);
}

TEST(CureTest, WithGroupsNobodyIsInDoubtForTenElectionTimeouts) {
  const Measures groups = measure_scenario("two_phase_commit/coordinator_group_lost", 15);
  EXPECT_GT(groups.spans.at("in doubt").lengths.size(), 1000u);
  EXPECT_EQ(groups.spans.at("in doubt").open, 0u);
  EXPECT_LT(percentile(groups.spans.at("lock in doubt").lengths, 100), 10 * kElectionTimeout);
  EXPECT_EQ(groups.verdicts[static_cast<size_t>(Verdict::kPass)], 15u);
}

}  // namespace
}  // namespace seedbed::two_phase_commit
