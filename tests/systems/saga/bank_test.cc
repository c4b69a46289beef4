// The bank whose transfers are sagas: branches that commit independently, under many faults.
#include <gtest/gtest.h>

#include <string>

#include "protocols/saga/bank/transfer.h"
#include "protocols/saga/spec.h"
#include "tests/storm.h"

namespace seedbed::saga {
namespace {

constexpr std::string_view kBankStorm = R"(
  description: "branches and orchestrators crash, and are cut off from each other"
  protocol: "saga"
  options { [type.googleapis.com/seedbed.saga.wire.Options] {
    orchestrators: 3 checkpoint_every: 24 deadline_ms: 600 } }
  servers: 6
  clients: 4
  workload { kind: "bank" operations: 120 keys: 6 minimum_ok_percent: 10 }
  network { loss_permille { max: 30 } duplicate_permille { max: 80 } tail_permille { max: 30 } }
  disk { sync_mean_us { min: 500 max: 8000 } }
  faults {
    end_ms: 6000
    dose { fault: "isolate_leader" slots: 3 duration_ms { min: 200 max: 1500 } }
    dose { fault: "partition" slots: 3 duration_ms { min: 200 max: 1500 } }
    dose { fault: "crash" slots: 8 at_disk_operation_percent: 40 max_disk_operation: 500
           at_message_percent: 40 max_message: 1500 duration_ms { min: 10 max: 800 } }
  }
  limits { settle_ms: 5000 }
)";

class BankTest : public StormTest {
 protected:
  BankTest() : StormTest(spec(), kBankStorm) {}
};

TEST_F(BankTest, NothingButTheSumOfAllAccountsIsOffWhileMoneyIsOnItsWay) {
  uint64_t off = 0;
  for (uint64_t seed = 1; seed <= 12; ++seed) {
    for (const CheckResult& check : runner.run(storm(), seed).checks) {
      if (check.status == CheckStatus::kPass) continue;
      EXPECT_EQ(check.status, CheckStatus::kExpectedWeakness) << check.name << check.message;
      EXPECT_EQ(check.weakness, "SAGA-W1") << check.name;
      if (check.name == "Conservation") ++off;
    }
  }
  EXPECT_GT(off, 0u);
}

TEST_F(BankTest, MoneyThatIsBookedTwiceIsNotExcused) {
  const Scenario twice = with("saga.no-inbox", storm());
  for (const char* check : {"EachStepOnce", "InTransit"}) {
    EXPECT_GT(broken(twice, check, 12), 0u) << check;
  }
}

TEST_F(BankTest, ABalanceThatACrashTakesBackIsNotCurrent) {
  EXPECT_GT(broken(with("saga.early-answer", storm()), "BalancesCurrent", 12), 0u);
}

TEST(Branches, HaveAllAccountsOfACustomer) {
  for (size_t branches = 1; branches <= 4; ++branches) {
    EXPECT_EQ(branch_of("left17", branches), branch_of("right17", branches));
    EXPECT_EQ(branch_of("joint17", branches), branch_of(machine_at("joint17"), branches));
  }
  EXPECT_NE(branch_of("a1", 3), branch_of("a2", 3));
}

TEST(Branches, ReserveNoMoreThanIsCovered) {
  const services::Rows rows{{account_row("left1"), -120}};
  Transfer transfer{.from = "right1",
                    .to = "machine1",
                    .amount = 81,
                    .cover = {"left1", "right1"},
                    .opening = 200};
  const auto reserve = [&] {
    services::Draft draft(rows);
    return branch().at("reserve").perform({.input = encode(transfer)}, draft).reply;
  };
  EXPECT_EQ(reserve(), services::Reply::kRefused);
  transfer.amount = 80;
  EXPECT_EQ(reserve(), services::Reply::kDone);
}

}  // namespace
}  // namespace seedbed::saga
