// The whole shop, through the command line.
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "tests/places/places.h"
#include "tests/shell/shell.h"

namespace seedbed::journey {
namespace {

class Journey : public ::testing::Test {
 protected:
  Ran seedbed(const std::string& arguments) const {
    return shell.run("'" + program("seedbed") + "' " + arguments);
  }
  nlohmann::json hunt(const std::string& arguments) const {
    return seedbed("hunt --store none --twice 0 --workers 1 --json " + arguments).json();
  }
  nlohmann::json probes_with(const std::string& placement) const {
    const nlohmann::json result =
        hunt("shop/journey --seeds 6 --set 'component[shop].options.cart=" + placement + "'");
    EXPECT_TRUE(result["failures"].empty()) << result["failures"];
    EXPECT_GT(result["probes"]["shop:journey.article_ordered"], 20);
    return result["probes"];
  }

  Shell shell;
};

TEST_F(Journey, ACartInASessionLacksTheOtherDevicesArticles) {
  for (const char* placement : {"COOKIE", "SESSION"})
    EXPECT_GT(probes_with(placement)["SHOP-W1"], 0);
}

TEST_F(Journey, ACartInTheCacheIsOverwritten) { EXPECT_GT(probes_with("CACHE")["SHOP-W3"], 0); }

TEST_F(Journey, TheLogLosesNothingButTheDatabaseTakesMoreInAPartition) {
  const nlohmann::json log = probes_with("EVENT_LOG");
  const nlohmann::json database = probes_with("DATABASE");
  EXPECT_EQ(log["shop:journey.article_lost"], 0);
  EXPECT_GT(database["database:dynamo.siblings_read"], 0);
  EXPECT_GT(database["shop:journey.addition_acknowledged"],
            log["shop:journey.addition_acknowledged"]);
}

TEST_F(Journey, AComponentsPlantedBugIsReportedUnderItsName) {
  const std::vector<std::pair<std::string, std::string>> bugs{
      {"store:", "raft.b10-vote-before-sync"},
      {"login:", "sessions.ch10-verifies-other-bytes"},
      {"database:", "dynamo.ch20-ignores-context"},
      {"orders:", "saga.b03-key-for-each-attempt"},
      {"stock:", "two_phase_commit.b01-prepared-in-memory"},
      {"session_store:", "raft.b14-count-own-unsynced"},
      {"session:", "sessions.fixation"},
      {"cache:", "cache.negative-entry-stays"},
      {"log:", "event_log.resumes-epoch"},
      {"shop:", "journey.conflict-is-success"}};
  for (const auto& [component, bug] : bugs) {
    std::string arguments = "journey/everything --seeds 300 --fail-fast --mutant ";
    const nlohmann::json failures = hunt(arguments.append(component).append(bug))["failures"];
    ASSERT_FALSE(failures.empty()) << bug;
    EXPECT_TRUE(failures[0]["check"].get<std::string>().starts_with(component)) << failures[0];
  }
}

TEST_F(Journey, AtMostAThirdOfEverythingEndsAsAWeakness) {
  const nlohmann::json result = hunt("journey/everything --seeds 45");
  EXPECT_TRUE(result["failures"].empty()) << result["failures"];
  EXPECT_GE(result["verdicts"]["pass"], 30);
  EXPECT_GT(result["probes"]["shop:journey.early_checkout"], 45) << "at most one customer a run";
  EXPECT_GT(result["probes"]["shop:journey.article_removed"], 0);
  EXPECT_GT(result["probes"]["shop:journey.sold_out"], 0);
}

TEST_F(Journey, AWeaknessThatNoCustomerSeesIsCountedButDoesNotDecideTheVerdict) {
  const std::string runs = "shop/journey --seeds 6 --set 'component[shop].options.cart=EVENT_LOG'";
  const nlohmann::json by_component = hunt(runs);
  const nlohmann::json end_to_end = hunt(runs + " --set 'component[shop].options.end_to_end=true'");
  EXPECT_LT(by_component["verdicts"]["pass"], 6);
  EXPECT_EQ(end_to_end["verdicts"]["pass"], 6);
  EXPECT_GT(end_to_end["probes"]["DYN-W2"], 0);
}

TEST_F(Journey, APlacementWithoutItsComponentIsRefused) {
  const Ran ran = seedbed("run journey/calm --set 'component[shop].options.cart=CACHE'");
  EXPECT_TRUE(is_one_error(ran.err, "must use a component 'cache'"));
}

}  // namespace
}  // namespace seedbed::journey
