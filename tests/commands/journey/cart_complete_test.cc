// The causes that SHOP-W4 needs. In each test the phone adds a book, and the desktop misses it.
#include <gtest/gtest.h>

#include <initializer_list>
#include <memory>
#include <vector>

#include "protocols/dynamo/dynamo.pb.h"
#include "protocols/journey/checks/invariants.h"
#include "sim/check/payload.h"
#include "sim/history/history.pb.h"

namespace seedbed::journey {
namespace {

constexpr NodeId kDesktop{7};
constexpr NodeId kPhone{8};
constexpr NodeId kCustomer{9};

struct StaleRead {
  wire::Placement placement = wire::DATABASE;
  NodeId writer = kPhone;
  Duration age = 100ms;
  uint32_t third_replica = 3;  // of the read; the owners are n1, n2 and n3
  const char* key_at_third_replica = "set:ann";
};

class MissedBook {
 public:
  explicit MissedBook(const StaleRead& read)
      : ledger_(std::make_shared<Ledger>(
            Uses{.placement = read.placement, .login = 1, .cart = 0, .orders = 2, .stock = 3},
            std::vector{kDesktop, kPhone})) {
    invoke(kCustomer, {.function = "add", .key = "ann", .argument = "book1"});
    invoke(read.writer, Operation::put("set:ann", "book1"));
    send_quorum<dynamo::wire::Put::Request>(read.writer);
    for (const uint32_t owner : {2U, 3U}) {
      send_to_replica<dynamo::wire::Store::Request>(read.writer, owner, NodeId{owner});
    }
    answer(read.writer, Response::done());
    answer(kCustomer, Response::done());
    now_ += read.age;
    invoke(kDesktop, Operation::get("set:ann"));
    send_quorum<dynamo::wire::Get::Request>(kDesktop);
    send_to_replica<dynamo::wire::Fetch::Request>(kDesktop, 2, NodeId{2});
    send_to_replica<dynamo::wire::Fetch::Request>(kDesktop, 3, NodeId{read.third_replica},
                                                  read.key_at_third_replica);
    answer(kDesktop, Response::absent());
    wire::CartRead empty;
    empty.set_customer("ann");
    emit({.kind = EventKind::kProbe,
          .node = kDesktop,
          .value = hash_of_type<wire::CartRead>(),
          .payload = &empty});
  }

  CheckStatus status() const {
    const auto check =
        make_cart_complete(ledger_, {.convergence = 3s, .of_cache = 500ms, .sees_replicas = true});
    check->finish();
    return check->result().status;
  }

 private:
  void emit(TraceEvent event) {
    event.index = EventIndex{++events_};
    event.time = now_;
    event.id = number(event.node);
    if (event.node == kCustomer || event.kind == EventKind::kProbe) return ledger_->follow(event);
    ledger_->follow_used(0, event);
  }
  void invoke(NodeId node, const Operation& operation) {
    history::Operation payload;
    store(operation, &payload);
    emit({.kind = EventKind::kInvoke,
          .node = node,
          .name = operation.function,
          .payload = &payload});
  }
  void answer(NodeId node, const Response& response) {
    history::Operation payload;
    store(response, &payload);
    emit({.kind = EventKind::kReturn,
          .node = node,
          .value = static_cast<uint64_t>(response.outcome),
          .payload = &payload});
  }
  template <class Request>
  void send(Request& request, NodeId device, NodeId to, const char* key) {
    request.mutable_id()->set_client(number(device));
    request.set_key(key);
    emit({.kind = EventKind::kSend,
          .node = NodeId{1},
          .peer = to,
          .value = hash_of_type<Request>(),
          .payload = &request});
  }
  template <class Request>
  void send_quorum(NodeId device) {
    Request request;
    request.mutable_quorum()->set_r(2);
    request.mutable_quorum()->set_w(2);
    send(request, device, NodeId{1}, "set:ann");
  }
  template <class Request>
  void send_to_replica(NodeId device, uint32_t owner, NodeId to, const char* key = "set:ann") {
    Request request;
    request.set_owner(owner);
    send(request, device, to, key);
  }

  std::shared_ptr<Ledger> ledger_;
  uint64_t events_ = 0;
  Time now_{};
};

CheckStatus status_of(const StaleRead& read) { return MissedBook(read).status(); }

TEST(StaleCart, OnDynamoIsExcusedOnlyByAFallbackForThatCart) {
  EXPECT_EQ(status_of({.third_replica = 4}), CheckStatus::kExpectedWeakness);
  EXPECT_EQ(status_of({.third_replica = 3}), CheckStatus::kViolation);
  EXPECT_EQ(status_of({.third_replica = 4, .key_at_third_replica = "set:bob"}),
            CheckStatus::kViolation);
}

TEST(StaleCart, InACacheIsExcusedOnlyByARecentWriteOfTheOtherDevice) {
  EXPECT_EQ(status_of({.placement = wire::CACHE}), CheckStatus::kExpectedWeakness);
  EXPECT_EQ(status_of({.placement = wire::CACHE, .age = 501ms}), CheckStatus::kViolation);
  EXPECT_EQ(status_of({.placement = wire::CACHE, .writer = kDesktop}), CheckStatus::kViolation);
}

}  // namespace
}  // namespace seedbed::journey
