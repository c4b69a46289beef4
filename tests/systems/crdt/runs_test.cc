// Whole runs of the scenarios in scenarios/crdt.
#include <gtest/gtest.h>

#include <fstream>
#include <sstream>
#include <string>

#include "protocols/crdt/spec.h"
#include "tests/places/places.h"
#include "tests/storm.h"

namespace seedbed::crdt {
namespace {

class CrdtRuns : public StormTest {
 protected:
  CrdtRuns() : StormTest(spec(), "") {}

  Scenario load(const std::string& name) const {
    std::stringstream text;
    text << std::ifstream(repository() + "/scenarios/crdt/" + name + ".textproto").rdbuf();
    return parse_scenario(text.str(), name, name, protocols);
  }
};

TEST_F(CrdtRuns, AtMostAThirdOfEverythingEndsAsAWeakness) {
  const Scenario scenario = load("everything");
  int weaknesses = 0;
  for (uint64_t seed = 1; seed <= 90; ++seed) {
    if (runner.run(scenario, seed).verdict == Verdict::kExpectedWeakness) ++weaknesses;
  }
  EXPECT_LE(weaknesses, 30);
}

}  // namespace
}  // namespace seedbed::crdt
