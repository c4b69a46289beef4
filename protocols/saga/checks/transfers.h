// Transfers: where the money of the bank is at each moment, by what the branches have committed: on
// an account, or on its way between two. And what clients saw who looked meanwhile.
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

#include "protocols/saga/bank/transfer.h"
#include "protocols/saga/checks/course.h"
#include "protocols/saga/checks/disks.h"
#include "sim/core/event.h"
#include "sim/history/operation.h"

namespace seedbed::saga {

// Money that has left an account.
struct Journey {
  SagaId saga;
  Transfer what;
  Moment begun;
  std::optional<Moment> over;  // it has come to an account, the first one perhaps
};

// A client has been told what is on some accounts.
struct BalancesRead {
  Moment invoked;
  Moment returned;
  std::vector<Balance> balances;
  // An account that has not held that at any moment meanwhile, if there is one.
  std::optional<Balance> wrong;
  // Money that was on its way at some moment meanwhile, if there was any: a place in journeys().
  std::optional<size_t> missed;
  // All such money, in the order in which it left.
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
    return Disks::interests().with(EventKind::kInvoke).with(EventKind::kReturn);
  }
  // Takes in such an event; ignores events that it has seen.
  void follow(const TraceEvent& event);

  const Disks& disks() const { return *disks_; }
  const std::vector<Journey>& journeys() const { return journeys_; }
  const std::vector<BalancesRead>& reads() const { return reads_; }
  // By the transfers that have begun and are not over.
  int64_t on_its_way() const { return on_its_way_; }
  // Whether all that is transferred from or to these accounts stays among them.
  bool closed(const std::vector<Balance>& accounts) const;
  // The first transfer that a branch reserved without cover, or refused despite cover.
  const std::optional<WrongDecision>& wrong_decision() const { return wrong_decision_; }

 private:
  using Held = std::vector<std::pair<EventIndex, int64_t>>;  // since when, beside the opening

  void take(const Committed& committed);
  void leave(const SagaId& id, const Moment& moment);
  void judge_cover(const SagaId& id, bool reserved, const Moment& moment);
  void arrive(size_t journey, const std::string& account, const Moment& moment);
  void add(const std::string& account, int64_t amount, EventIndex since);
  bool held(const Balance& balance, EventIndex since) const;
  void take_read(const TraceEvent& event);

  DisksPtr disks_;
  size_t next_commit_ = 0;
  std::map<SagaId, size_t> places_;  // in journeys_
  std::vector<Journey> journeys_;
  int64_t on_its_way_ = 0;
  std::map<std::string, Held> accounts_;
  struct PendingRead {
    Moment invoked;
    std::vector<size_t> in_flight;  // journeys at that moment
    size_t journeys = 0;            // that had begun by then
  };
  std::map<uint64_t, PendingRead> asked_;  // by operation
  std::set<size_t> in_flight_;             // journeys that are not over
  std::optional<WrongDecision> wrong_decision_;
  std::vector<BalancesRead> reads_;
  EventIndex seen_ = kNoEvent;
};

using TransfersPtr = std::shared_ptr<Transfers>;

}  // namespace seedbed::saga
