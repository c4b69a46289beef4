// docs/reference/isolation.md has a row for each level and each anomaly, as the program knows them.
#include <gtest/gtest.h>

#include <fstream>
#include <set>
#include <sstream>

#include "sim/check/isolation/anomaly.h"
#include "sim/check/isolation/isolation_level.h"
#include "tests/places/places.h"

namespace seedbed {
namespace {

TEST(IsolationPage, HasEveryLevelAndAnomaly) {
  std::ostringstream page;
  page << std::ifstream(repository() + "/docs/reference/isolation.md").rdbuf();
  const std::string text = page.str();
  for (const LevelInfo& level : isolation_levels()) {
    const std::string row = "| `" + std::string(level.name) + "` | " + std::string(level.promise) +
                            " | " + std::string(level.as_in) + (level.as_in.empty() ? "|" : " |");
    EXPECT_NE(text.find(row), std::string::npos) << row;
  }
  for (size_t i = 0; i < kAnomalyKinds; ++i) {
    const AnomalyInfo& anomaly = info_of(static_cast<AnomalyKind>(i));
    const std::string row = "| `" + std::string(anomaly.name) + "` | " +
                            std::string(anomaly.gloss) + " | `" +
                            std::string(to_string(anomaly.refutes)) + "` |";
    EXPECT_NE(text.find(row), std::string::npos) << row;
  }
}

}  // namespace
}  // namespace seedbed
