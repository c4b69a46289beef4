// Reports: what servers say that they do, each given to the checks when the logs on the disks have
// come to its epoch, so that it can be held against them. They are read once for all checks
// (sim/check/shared_views.h).
//
//   class Mine : public ReportChecker {
//     void judge(const Report& report) override { ... order().hash(report.epoch, ...) ... }
//   };
#pragma once

#include <deque>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "protocols/calvin/checks/order.h"
#include "protocols/calvin/core/types.h"
#include "sim/check/checker.h"

namespace seedbed::calvin {

struct Report {
  enum class Kind : uint8_t { kBegan, kEntered, kLocked, kExecuted, kCompleted, kCheckpointed };
  Kind kind{};
  Epoch epoch = 0;
  uint64_t hash = 0;                // kBegan, kCompleted, kCheckpointed
  TxnId id;                         // kLocked, kExecuted
  const Placed* placed = nullptr;   // the same, once it is due; null: the order has nothing there
  std::vector<TxnId> transactions;  // kEntered
  uint64_t order = 0;               // kEntered: the digest of the order up to the end of the epoch
  Footprint touched;                // kExecuted
  Values changes;                   // kExecuted: what the server's own keys hold by it
  bool restarts = false;
  TraceEvent event;  // without its texts
};

// Where replication is asynchronous, servers execute batches that may never come into the logs. Who
// has done so ends its process; until then, what it does is void, and left out here.
class Reports {
 public:
  Reports(OrderPtr order, bool asynchronous)
      : order_(std::move(order)), asynchronous_(asynchronous) {}
  Reports(const Reports&) = delete;
  Reports& operator=(const Reports&) = delete;

  static EventKinds interests() { return Order::interests().with(EventKind::kStart); }
  // All reports, whichever a check judges: one that waits holds up those behind it.
  static bool needs(Topic topic);
  // Takes in an event, unless it has seen it. Those reports whose epochs the logs have reached by
  // now, and had not before; valid until the next event.
  std::span<const Report> due(const TraceEvent& event) {
    if (event.index > seen_ || event.index == kNoEvent) take_in(event);
    return due_;
  }
  // What was said, and the logs must have come to at the end, and have not.
  const std::deque<Report>& unsettled() const { return asynchronous_ ? none_ : waiting_; }

  const Order& order() const { return *order_; }

 private:
  void take_in(const TraceEvent& event);
  // False if it is void.
  bool make_due(Report* report);
  bool is_void(const Report& report);

  OrderPtr order_;
  bool asynchronous_;
  std::set<NodeId> astray_;  // have executed what is in no log
  std::deque<Report> waiting_;
  std::deque<Report> none_;
  Report last_;                  // that was read; the next has its memory
  std::vector<Report> waited_;   // and are due now
  std::span<const Report> due_;  // the one or the others
  EventIndex seen_ = kNoEvent;
};
using ReportsPtr = std::shared_ptr<Reports>;

class ReportChecker : public Checker {
 public:
  ReportChecker(std::string name, ReportsPtr reports)
      : Checker(std::move(name)), reports_(std::move(reports)) {}

  EventKinds interests() const override { return Reports::interests(); }
  bool needs(Topic topic) const override { return Reports::needs(topic); }
  void on_event(const TraceEvent& event) override;

 protected:
  const Order& order() const { return reports_->order(); }
  Partition partition_of(NodeId server) const { return order().layout().partition_of(server); }
  const std::deque<Report>& unsettled() const { return reports_->unsettled(); }

  virtual void judge(const Report& report) = 0;

 private:
  ReportsPtr reports_;
};

}  // namespace seedbed::calvin
