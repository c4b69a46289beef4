// AllEnd, StuckSeen and TimeoutsFire, with disks that the test writes.
#include <gtest/gtest.h>

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "protocols/choreography/checks/invariants.h"
#include "protocols/choreography/checks/timers.h"
#include "protocols/choreography/choreography.pb.h"
#include "protocols/choreography/core/news.h"
#include "protocols/choreography/places.h"
#include "protocols/choreography/wire.h"
#include "protocols/parts/shop/checks/invariants.h"
#include "protocols/parts/shop/order.h"
#include "protocols/parts/storage/files.h"
#include "protocols/parts/storage/format.h"
#include "sim/core/bytes.h"
#include "sim/core/limits.h"
#include "tests/engine/check/message_event.h"

namespace seedbed::choreography {
namespace {

constexpr NodeId kBusNode{1}, kStockNode{2}, kMonitorNode{7};

// The inventory has reserved the goods of the order c8.1, and the faults are over.
class StuckOrders : public ::testing::Test {
 protected:
  StuckOrders() {
    reserve("c8.1");
    show({.kind = EventKind::kHeal});
  }

  static services::Event placed(const std::string& order) {
    return to_event({.order = order, .what = What::kPlaced, .step = "customer"});
  }

  void show(TraceEvent event) {
    event.index = EventIndex{++events_};
    event.time = now;
    all_end->on_event(event);
    stuck_seen->on_event(event);
    timeouts_fire->on_event(event);
  }

  void append(NodeId node, uint8_t type, const std::string& record) {
    Log& log = logs_[node];
    const std::string name = storage::FileNames(node == kBusNode ? "bus" : "service").segment(1);
    const size_t offset = log.segment.size();
    const auto change = [&](DurableChange what) {
      show({.kind = EventKind::kDurable,
            .node = node,
            .peer = NodeId{static_cast<uint32_t>(what)},
            .id = 1,
            .value = offset,
            .name = name,
            .bytes = log.segment.bytes().substr(offset)});
    };
    if (offset == 0) {
      change(DurableChange::kLink);
      storage::add_segment_header(log.segment, {.number = 1, .first_lsn = 1, .chain = log.chain});
    }
    storage::Batch batch;
    batch.add(type, record);
    log.chain =
        storage::add_batch(log.segment, {.previous = log.chain, .first_lsn = ++log.records}, batch);
    change(DurableChange::kWrite);
  }

  void decide(const std::string& order, services::Status status) {
    services::Transaction transaction;
    transaction.heard = {placed(order)};
    transaction.key = order + "/reserve";
    transaction.entry.status = status;
    append(kStockNode, services::kTransaction, encode(transaction));
  }
  void reserve(const std::string& order) { decide(order, services::Status::kDone); }

  void inform_monitor() {
    services::Transaction transaction;
    transaction.heard = {placed("c8.1")};
    append(kMonitorNode, services::kTransaction, encode(transaction));
  }
  void queue(const std::string& order, const std::string& to, LetterState state) {
    append(kBusNode, kTaken, encode(std::vector{Letter{to, placed(order), state}}));
  }
  void publish(const News& news) {
    services::Transaction transaction;
    transaction.told[++published_] = to_event(news);
    append(kStockNode, services::kTransaction, encode(transaction));
  }
  void store(NodeId node, const News& news) {
    services::Transaction transaction;
    transaction.heard = {to_event(news)};
    append(node, services::kTransaction, encode(transaction));
  }
  // The monitor stores a new event of `order`, which shows that it runs.
  void keep_monitor_busy(const std::string& order) {
    now += 1ms;
    const News news{.order = order, .what = What::kDone, .step = "reserve"};
    publish(news);
    store(kMonitorNode, news);
  }
  // The order c8.2 is refused `after` its delivery to the inventory, and expires after 2 s.
  CheckStatus expire_after_refusal(Duration after) {
    News news{.order = "c8.2",
              .what = What::kPlaced,
              .step = "customer",
              .input = encode(saga::Order{.item = "k1", .customer = "a1", .pieces = 1})};
    wire::Deliver::Request delivery;
    to_wire(news, delivery.mutable_event());
    show(message_event(EventKind::kSend, kBusNode, delivery, kStockNode));
    show(message_event(EventKind::kSend, kStockNode, wire::Deliver::Response(), kBusNode));
    const Time delivered = now;
    now += after;
    store(kStockNode, {.order = "c8.2", .what = What::kRefused, .step = "book"});
    now = delivered + 2s + 5ms;
    news.what = What::kUnwanted;
    publish(news);
    return status_of(*timeouts_fire);
  }
  void stop(NodeId node) { show({.kind = EventKind::kOutside, .node = node, .name = "down"}); }
  void cut_off() { show({.kind = EventKind::kOutside, .node = kMonitorNode, .name = "cut off"}); }

  CheckStatus status_of(Checker& checker) {
    show({.kind = EventKind::kEnd, .value = static_cast<uint64_t>(RunEnd::kCompleted)});
    checker.finish();
    return checker.result().status;
  }

  DisksPtr disks = std::make_shared<Disks>(
      places_of({NodeId{1}, NodeId{2}, NodeId{3}, NodeId{4}, NodeId{5}, NodeId{6}, NodeId{7}}),
      saga::order_saga());
  std::unique_ptr<Checker> all_end = saga::make_all_end_within(disks, 5s);
  std::unique_ptr<Checker> stuck_seen = make_stuck_seen(disks, saga::ClockBounds(0), 2s);
  std::unique_ptr<Checker> timeouts_fire = make_timeouts_fire(disks, saga::ClockBounds(0), 2s, 0);
  Time now{};

 private:
  struct Log {
    ByteWriter segment;
    uint32_t chain = storage::kFirstChain;
    storage::Lsn records = 0;
  };
  std::map<NodeId, Log> logs_;
  uint64_t events_ = 0;
  uint64_t published_ = 0;
};

TEST_F(StuckOrders, ADeadLetterExcusesNothingIfItsSubscriberHasTheEvent) {
  queue("c8.1", "inventory", LetterState::kDead);
  now += 6s;
  EXPECT_EQ(status_of(*all_end), CheckStatus::kLiveness);
}

TEST_F(StuckOrders, ADeadLetterExcusesAnOrderOnlyIfItsSubscriberHasWorkLeft) {
  decide("c8.2", services::Status::kRefused);
  queue("c8.2", "payment", LetterState::kDead);
  EXPECT_FALSE(disks->waits_for_operator({8, 2}));
  queue("c8.2", "shipping", LetterState::kDead);
  EXPECT_TRUE(disks->waits_for_operator({8, 2}));
}

TEST_F(StuckOrders, ACutLinkExcusesOnlyAnOrderWithAQueuedEvent) {
  reserve("c8.2");
  queue("c8.1", "shipping", LetterState::kWaits);
  cut_off();
  now += 6s;
  EXPECT_EQ(status_of(*all_end), CheckStatus::kLiveness);
  EXPECT_EQ(all_end->result().contrast.keys, std::vector<std::string>{"c8.2"});
  EXPECT_EQ(status_of(*stuck_seen), CheckStatus::kPass) << "the monitor knows neither order";
}

TEST_F(StuckOrders, AMonitorThatIsCutOffMustReportTheOrdersThatItKnows) {
  inform_monitor();
  cut_off();
  now += 6s;
  EXPECT_EQ(status_of(*stuck_seen), CheckStatus::kLiveness);
}

TEST_F(StuckOrders, TheProgressOfOtherOrdersExcusesNeitherTheServicesNorTheMonitor) {
  inform_monitor();
  now += 6s;
  reserve("c8.2");
  EXPECT_EQ(status_of(*all_end), CheckStatus::kLiveness);
  EXPECT_EQ(status_of(*stuck_seen), CheckStatus::kLiveness);
}

TEST_F(StuckOrders, AStoppedServiceExcusesOnlyTheOrdersThatItHasReceived) {
  constexpr NodeId kShippingNode{4};
  reserve("c8.2");
  store(kShippingNode, {.order = "c8.1", .what = What::kPlaced, .step = "customer"});
  stop(kShippingNode);
  now += 6s;
  EXPECT_EQ(status_of(*all_end), CheckStatus::kLiveness);
  EXPECT_EQ(all_end->result().contrast.keys, std::vector<std::string>{"c8.2"});
}

TEST_F(StuckOrders, AStoppedMonitorExcusesNoOpenOrderButItsLaterReports) {
  inform_monitor();
  keep_monitor_busy("c8.2");
  now += 1s;
  keep_monitor_busy("c8.3");
  stop(kMonitorNode);
  now += 20s;
  EXPECT_EQ(status_of(*all_end), CheckStatus::kLiveness);
  EXPECT_EQ(status_of(*stuck_seen), CheckStatus::kPass);
}

TEST_F(StuckOrders, AStoppedMonitorMustHaveMadeTheReportsThatWereDue) {
  inform_monitor();
  keep_monitor_busy("c8.2");
  now += 4s;
  keep_monitor_busy("c8.3");
  stop(kMonitorNode);
  EXPECT_EQ(status_of(*stuck_seen), CheckStatus::kLiveness);
}

TEST_F(StuckOrders, AnOrderThatWasRefusedBeforeItsTimeoutMustNotExpire) {
  EXPECT_EQ(expire_after_refusal(1s), CheckStatus::kViolation);
}

TEST_F(StuckOrders, AnExpiryMayRaceWithARefusal) {
  EXPECT_EQ(expire_after_refusal(2s), CheckStatus::kPass);
}

TEST_F(StuckOrders, AReportBeforeTheTimeoutIsAViolation) {
  now += 100ms;
  wire::Stuck stuck;
  stuck.set_order("c8.1");
  show(message_event(EventKind::kProbe, kMonitorNode, stuck));
  EXPECT_EQ(status_of(*stuck_seen), CheckStatus::kViolation);
}

}  // namespace
}  // namespace seedbed::choreography
