// SAGA-W1 excuses a wrong sum only if money was on its way during that read, on those accounts.
#include <gtest/gtest.h>

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "protocols/saga/checks/bank.h"

namespace seedbed::saga {
namespace {

class InFlightExcuse : public ::testing::Test {
 protected:
  static Moment at(uint64_t event) { return {.event = EventIndex{event}}; }

  bool excuses(uint64_t read, std::vector<std::string> keys = {}) const {
    CheckResult broken;
    broken.event = EventIndex{read};
    broken.contrast.keys = std::move(keys);
    const std::optional<Excuse> excuse = in_flight_excuse(broken, reads, journeys);
    if (!excuse) return false;
    for (const Fact& cause : excuse->facts) EXPECT_LT(cause.event, broken.event);
    return true;
  }

  std::vector<Journey> journeys{
      {.what = {.from = "a1", .to = "a2", .amount = 5}, .begun = at(5), .over = at(25)}};
  std::vector<BalancesRead> reads{{.invoked = at(8), .returned = at(10), .in_flight = {0}},
                                  {.invoked = at(18),
                                   .returned = at(20),
                                   .wrong = Balance{.account = "a1", .amount = 1},
                                   .in_flight = {0}},
                                  {.invoked = at(28), .returned = at(30)}};
};

TEST_F(InFlightExcuse, CoversAReadDuringATransfer) {
  EXPECT_TRUE(excuses(10));
  EXPECT_TRUE(excuses(10, {"a2"}));
}

TEST_F(InFlightExcuse, DoesNotCoverOtherAccounts) { EXPECT_FALSE(excuses(10, {"a3"})); }

TEST_F(InFlightExcuse, DoesNotCoverAReadBeforeTheTransfer) {
  journeys[0].begun = at(11);
  EXPECT_FALSE(excuses(10));
}

TEST_F(InFlightExcuse, DoesNotCoverLaterFindingsThatItDidNotCause) {
  EXPECT_FALSE(excuses(20)) << "a balance that the account never held";
  EXPECT_FALSE(excuses(30)) << "the transfer was over";
}

}  // namespace
}  // namespace seedbed::saga
