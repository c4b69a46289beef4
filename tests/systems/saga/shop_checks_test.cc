// Isolated, AllEnd and TrueReason, with a log and an inventory disk that the test writes.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "protocols/parts/services/services.pb.h"
#include "protocols/parts/services/transaction.h"
#include "protocols/parts/shop/checks/isolated.h"
#include "protocols/parts/shop/checks/reasons.h"
#include "protocols/parts/shop/order.h"
#include "protocols/parts/storage/files.h"
#include "protocols/parts/storage/format.h"
#include "protocols/saga/checks/invariants.h"
#include "sim/core/bytes.h"
#include "sim/core/limits.h"
#include "sim/history/history.pb.h"
#include "sim/history/purchases.h"
#include "tests/engine/check/message_event.h"

namespace seedbed::saga {
namespace {

using std::chrono::seconds;

constexpr NodeId kInventoryNode{2};
constexpr SagaId kFirstOrder{.client = 7, .number = 1}, kSecondOrder{.client = 8, .number = 1};

class ScriptedDisks final : public Disks {
 public:
  ScriptedDisks()
      : Disks(Places{.orchestrators = {NodeId{1}},
                     .services = {{std::string(kInventory), kInventoryNode}}}) {}

  using Disks::log;
};

class ShopChecks : public ::testing::Test {
 protected:
  void show(TraceEvent event) {
    event.index = EventIndex{++events_};
    event.time = now;
    checker->on_event(event);
  }

  // Starts a saga that orders one piece of `item`.
  void start(const SagaId& id, const std::string& item) {
    const Order order{.item = item, .customer = "a1", .pieces = 1};
    disks->log(
        {.kind = Kind::kStart, .saga = id, .text = encode(order), .plan = order_saga().bytes()},
        {.time = now});
  }
  void abort_and_end(const SagaId& id) {
    disks->log({.kind = Kind::kTurn, .saga = id}, {});
    disks->log({.kind = Kind::kEnd, .saga = id}, {});
  }

  void commit(const SagaId& id, services::Status status, services::Rows rows) {
    services::Transaction transaction;
    transaction.key = to_string(id) + "/reserve";
    transaction.entry.status = status;
    if (status == services::Status::kRefused) transaction.entry.reason = "out of stock";
    transaction.rows = std::move(rows);
    storage::Batch batch;
    batch.add(services::kTransaction, encode(transaction));
    const size_t offset = segment_.size();
    if (offset == 0) {
      change(DurableChange::kLink, 0);
      storage::add_segment_header(segment_, {.number = 1, .first_lsn = 1, .chain = chain_});
    }
    chain_ = storage::add_batch(segment_, {.previous = chain_, .first_lsn = ++records_}, batch);
    change(DurableChange::kWrite, offset);
  }
  void reserve(const SagaId& id, const std::string& item) {
    commit(id, services::Status::kDone,
           {{item + "/shelf", -1}, {item + "/held/" + to_string(id), 1}});
  }
  void refuse(const SagaId& id) { commit(id, services::Status::kRefused, {}); }

  void retry(const SagaId& id) {
    services::wire::Perform::Request request;
    request.set_work(to_string(id));
    show(message_event(EventKind::kSend, NodeId{1}, request, kInventoryNode));
  }

  // TrueReason's result for an order with a deadline of 2 s, which fails after `time`.
  CheckStatus aborted_after(Duration time, const std::string& reason) {
    checker = make_true_reason(disks, ClockBounds(0), {.timeout = seconds(2)});
    show({.kind = EventKind::kInvoke, .id = 1, .name = kOrder});
    now += time;
    history::Operation answer;
    answer.set_output(reason);
    show({.kind = EventKind::kReturn,
          .id = 1,
          .value = static_cast<uint64_t>(seedbed::Outcome::kOk),
          .name = kOrder,
          .payload = &answer});
    return finish().status;
  }

  CheckResult finish() {
    show({.kind = EventKind::kEnd, .value = static_cast<uint64_t>(RunEnd::kCompleted)});
    checker->finish();
    return checker->result();
  }

  std::shared_ptr<ScriptedDisks> disks = std::make_shared<ScriptedDisks>();
  std::unique_ptr<Checker> checker;
  Time now{};

 private:
  void change(DurableChange what, size_t offset) {
    const std::string name = storage::FileNames("service").segment(1);
    show({.kind = EventKind::kDurable,
          .node = kInventoryNode,
          .peer = NodeId{static_cast<uint32_t>(what)},
          .id = 1,
          .value = offset,
          .name = name,
          .bytes = segment_.bytes().substr(offset)});
  }

  uint64_t events_ = 0;
  ByteWriter segment_;
  uint32_t chain_ = storage::kFirstChain;
  storage::Lsn records_ = 0;
};

TEST_F(ShopChecks, AnOrderWithOtherStepsDoesNotMatchTheModel) {
  checker = make_matches_model(disks);
  start(kFirstOrder, "k1");
  reserve(kFirstOrder, "k1");
  EXPECT_EQ(finish().status, CheckStatus::kPass);
  const std::string plan = Definition("order").pivot("dispatch", {.by = kShipping}).bytes();
  disks->log({.kind = Kind::kStart, .saga = kSecondOrder, .plan = plan}, {});
  EXPECT_EQ(finish().status, CheckStatus::kViolation);
}

TEST_F(ShopChecks, AnEarlierReservationOfTheSameItemExcusesARefusal) {
  checker = make_isolated(disks, 1, /*locks=*/false);
  start(kFirstOrder, "k1");
  start(kSecondOrder, "k1");
  reserve(kFirstOrder, "k1");
  refuse(kSecondOrder);
  abort_and_end(kFirstOrder);
  const CheckResult result = finish();
  EXPECT_EQ(result.status, CheckStatus::kExpectedWeakness);
  EXPECT_EQ(result.contrast.keys, std::vector<std::string>{"k1"});
  ASSERT_EQ(result.facts.size(), 2u);
  EXPECT_EQ(result.facts[0].text, "reserves 1 of k1 for c7.1");
  EXPECT_LT(result.facts[0].event, result.event);
}

TEST_F(ShopChecks, ARefusalOfAnOrderThatHadTimedOutIsNotVisible) {
  checker = make_isolated_as_seen(disks, 1, /*locks=*/false);
  start(kFirstOrder, "k1");
  start(kSecondOrder, "k1");
  reserve(kFirstOrder, "k1");
  disks->log({.kind = Kind::kTurn, .saga = kSecondOrder, .text = "it took too long"}, {});
  refuse(kSecondOrder);
  abort_and_end(kFirstOrder);
  EXPECT_EQ(finish().status, CheckStatus::kPass);
}

TEST_F(ShopChecks, ARefusalThatAbortsItsOrderIsVisible) {
  checker = make_isolated_as_seen(disks, 1, /*locks=*/false);
  start(kFirstOrder, "k1");
  start(kSecondOrder, "k1");
  reserve(kFirstOrder, "k1");
  refuse(kSecondOrder);
  disks->log({.kind = Kind::kStepFail, .saga = kSecondOrder, .text = "out of stock"}, {});
  abort_and_end(kFirstOrder);
  EXPECT_EQ(finish().status, CheckStatus::kExpectedWeakness);
}

TEST_F(ShopChecks, AReservationOfAnotherItemExcusesNoRefusal) {
  checker = make_isolated(disks, 1, /*locks=*/false);
  start(kFirstOrder, "k2");
  start(kSecondOrder, "k1");
  reserve(kFirstOrder, "k2");
  refuse(kSecondOrder);
  abort_and_end(kFirstOrder);
  const CheckResult result = finish();
  EXPECT_EQ(result.status, CheckStatus::kViolation);
  EXPECT_EQ(result.contrast.keys, std::vector<std::string>{"k1"});
}

TEST_F(ShopChecks, ALaterReservationExcusesNoRefusal) {
  checker = make_isolated(disks, 1, /*locks=*/false);
  start(kFirstOrder, "k1");
  start(kSecondOrder, "k1");
  refuse(kSecondOrder);
  reserve(kFirstOrder, "k1");
  abort_and_end(kFirstOrder);
  EXPECT_EQ(finish().status, CheckStatus::kViolation);
}

TEST_F(ShopChecks, AnExcusedRefusalDoesNotHideALaterWrongOne) {
  checker = make_isolated(disks, 1, /*locks=*/false);
  const SagaId third{.client = 9, .number = 1};
  start(kFirstOrder, "k1");
  start(kSecondOrder, "k1");
  start(third, "k2");
  reserve(kFirstOrder, "k1");
  refuse(kSecondOrder);
  refuse(third);
  abort_and_end(kFirstOrder);
  const CheckResult result = finish();
  EXPECT_EQ(result.status, CheckStatus::kViolation);
  EXPECT_EQ(result.contrast.keys, std::vector<std::string>{"k2"});
}

TEST_F(ShopChecks, AnItemWhoseNameExtendsAnotherIsADifferentItem) {
  checker = make_isolated(disks, 0, /*locks=*/true);
  start(kFirstOrder, "k1/held/x");
  start(kSecondOrder, "k1");
  reserve(kFirstOrder, "k1/held/x");
  refuse(kSecondOrder);
  abort_and_end(kFirstOrder);
  EXPECT_EQ(finish().status, CheckStatus::kPass) << "k1 is out of stock, so the refusal is right";
}

TEST_F(ShopChecks, AllEndJudgesASagaThatStartedAfterTheLastReply) {
  checker = make_all_end_within(disks, seconds(5));
  show({.kind = EventKind::kReturn});
  now += seconds(1);
  start(kFirstOrder, "k1");
  show({.kind = EventKind::kHeal});
  now += seconds(5);
  EXPECT_EQ(finish().status, CheckStatus::kLiveness);
}

TEST_F(ShopChecks, AllEndDoesNotBlameASagaThatStartedJustBeforeTheEnd) {
  checker = make_all_end_within(disks, seconds(5));
  show({.kind = EventKind::kHeal});
  now += seconds(20);
  start(kFirstOrder, "k1");
  now += seconds(1);
  EXPECT_EQ(finish().status, CheckStatus::kPass);
}

TEST_F(ShopChecks, AllEndStillAppliesIfAnOrchestratorIsLost) {
  checker = make_all_end_within(disks, seconds(5));
  start(kFirstOrder, "k1");
  show({.kind = EventKind::kHeal});
  show({.kind = EventKind::kOutside, .node = NodeId{1}});
  now += seconds(5);
  EXPECT_EQ(finish().status, CheckStatus::kLiveness);
}

TEST_F(ShopChecks, AStoppedServiceExcusesOnlyASagaThatIsStillRetried) {
  checker = make_all_end_within(disks, seconds(5));
  start(kFirstOrder, "k1");
  start(kSecondOrder, "k1");
  show({.kind = EventKind::kHeal});
  show({.kind = EventKind::kOutside, .node = kInventoryNode});
  now += seconds(6);
  retry(kFirstOrder);
  EXPECT_EQ(finish().contrast.keys, std::vector{to_string(kSecondOrder)});
}

TEST_F(ShopChecks, AllEndDoesNotApplyIfTheOnlyOrchestratorHasStoppedAndServicesAreCutOff) {
  checker = make_all_end_within(disks, seconds(5));
  start(kFirstOrder, "k1");
  show({.kind = EventKind::kHeal});
  show({.kind = EventKind::kOutside, .node = NodeId{1}});
  show({.kind = EventKind::kOutside, .node = kInventoryNode, .name = "cut off"});
  now += seconds(6);
  EXPECT_EQ(finish().status, CheckStatus::kPass);
}

TEST_F(ShopChecks, ACutLinkExcusesOnlyASagaThatIsStillRetried) {
  checker = make_all_end_within(disks, seconds(5));
  start(kFirstOrder, "k1");
  start(kSecondOrder, "k1");
  show({.kind = EventKind::kHeal});
  show({.kind = EventKind::kOutside, .node = kInventoryNode, .name = "cut off"});
  now += seconds(6);
  retry(kFirstOrder);
  EXPECT_EQ(finish().contrast.keys, std::vector{to_string(kSecondOrder)});
}

TEST_F(ShopChecks, ABacklogExcusesOnlyTheSagasThatArePartOfIt) {
  checker = make_all_end_within(disks, seconds(5));
  start(kFirstOrder, "k1");
  start(kSecondOrder, "k1");
  show({.kind = EventKind::kHeal});
  now += seconds(6);
  disks->log({.kind = Kind::kStepDone, .saga = kFirstOrder}, {.time = now});
  EXPECT_EQ(finish().contrast.keys, std::vector{to_string(kSecondOrder)});
}

TEST_F(ShopChecks, AnOrderIsAbortedOnlyForATrueReason) {
  EXPECT_EQ(aborted_after(seconds(2), "it took too long"), CheckStatus::kPass);
  for (const char* reason : {"it took too long", "cancelled", "out of stock", ""}) {
    EXPECT_EQ(aborted_after(seconds(1), reason), CheckStatus::kViolation) << reason;
  }
}

}  // namespace
}  // namespace seedbed::saga
