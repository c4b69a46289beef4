// Transfers: the location of the bank's money at each moment, in an account or in transit,
// according to the branches' commits. It also records the clients' reads of balances.
//
//   transfers->follow(event);
//   for (; next < transfers->reads().size(); ++next) judge(transfers->reads()[next]);
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "protocols/parts/shop/checks/course.h"
#include "protocols/saga/bank/transfer.h"
#include "protocols/saga/checks/disks.h"
#include "sim/core/event.h"
#include "sim/history/operation.h"

namespace seedbed::saga {

// A transfer whose amount has been debited.
struct Journey {
  SagaId saga;
  Transfer what;
  Moment begun;
  std::optional<Moment> over;  // when it was credited to the payee, or refunded to the payer
};

// A client's completed read of several accounts.
struct BalancesRead {
  Moment invoked;
  Moment returned;
  std::vector<Balance> balances;
  // A balance that its account never had during the read, if there is one.
  std::optional<Balance> wrong;
  // The last element of `in_flight`, if there is one.
  std::optional<size_t> missed;
  // The transfers from or to these accounts that were in transit during the read, as indices in
  // journeys(), oldest first.
  std::vector<size_t> in_flight = {};
};

struct WrongDecision {
  SagaId saga;
  Transfer what;
  int64_t covered = 0;  // what the covering accounts held together
  Moment moment;
};

class Transfers {
 public:
  explicit Transfers(DisksPtr disks) : disks_(std::move(disks)) {}

  static EventKinds interests() {
    return ShopDisks::interests().with(EventKind::kInvoke).with(EventKind::kReturn);
  }
  // Processes an event. Ignores events that were already processed.
  void follow(const TraceEvent& event);

  const ShopDisks& disks() const { return *disks_; }
  const std::vector<Journey>& journeys() const { return journeys_; }
  const std::vector<BalancesRead>& reads() const { return reads_; }
  // The sum of the transfers in transit.
  int64_t on_its_way() const { return on_its_way_; }
  // True if no transfer has crossed between `accounts` and any other account.
  bool closed(const std::vector<Balance>& accounts) const;
  // The first transfer that a branch reserved without cover, or refused despite cover.
  const std::optional<WrongDecision>& wrong_decision() const { return wrong_decision_; }

 private:
  // Each change: its event, and the balance less the opening.
  using Held = std::vector<std::pair<EventIndex, int64_t>>;

  void take(const Committed& committed);
  void leave(const SagaId& id, const Moment& moment);
  void judge_cover(const SagaId& id, bool reserved, const Moment& moment);
  void arrive(size_t journey, const std::string& account, const Moment& moment);
  void add(const std::string& account, int64_t amount, EventIndex since);
  bool held(const Balance& balance, EventIndex since) const;
  void take_read(const TraceEvent& event);

  DisksPtr disks_;
  size_t next_commit_ = 0;
  std::map<SagaId, size_t> places_;  // indices in journeys_
  std::vector<Journey> journeys_;
  int64_t on_its_way_ = 0;
  std::map<std::string, Held> accounts_;
  struct PendingRead {
    Moment invoked;
    std::vector<size_t> in_flight;  // journeys at that moment
    size_t journeys = 0;            // the number of journeys begun by then
  };
  std::map<uint64_t, PendingRead> asked_;  // by operation
  std::set<size_t> in_flight_;             // indices of the journeys in transit
  std::optional<WrongDecision> wrong_decision_;
  std::vector<BalancesRead> reads_;
  EventIndex seen_ = kNoEvent;
};

using TransfersPtr = std::shared_ptr<Transfers>;

}  // namespace seedbed::saga
