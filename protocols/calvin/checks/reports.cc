#include "protocols/calvin/checks/reports.h"

#include <utility>

#include "protocols/calvin/convert.h"
#include "sim/check/payload.h"

namespace seedbed::calvin {
namespace {

using Kind = Report::Kind;

// Resets `*report` for a new event, keeping its memory.
void begin(Report* report, const TraceEvent& event, Kind kind, Epoch epoch) {
  report->kind = kind;
  report->epoch = epoch;
  report->hash = report->order = 0;
  report->id = {};
  report->placed = nullptr;
  report->transactions.clear();
  report->touched.reads.clear();
  report->touched.writes.clear();
  report->changes.clear();
  report->restarts = false;
  report->event = event;
  report->event.name = report->event.bytes = {};
  report->event.payload = nullptr;
}

// Parses `event` into `*report`. Returns false if the event is not a report.
bool read_report(const TraceEvent& event, Report* report) {
  if (event.kind == EventKind::kStart) {
    begin(report, event, Kind::kBegan, 0);
    return true;
  }
  if (event.kind != EventKind::kProbe) return false;
  if (const auto* began = payload_as<wire::Began>(event)) {
    begin(report, event, Kind::kBegan, began->epoch());
    report->hash = began->hash();
  } else if (const auto* entered = payload_as<wire::Entered>(event)) {
    begin(report, event, Kind::kEntered, entered->epoch());
    for (const wire::TxnId& id : entered->transactions()) {
      report->transactions.push_back(from_wire(id));
    }
    report->order = entered->order();
  } else if (const auto* locked = payload_as<wire::Locked>(event)) {
    begin(report, event, Kind::kLocked, locked->id().epoch());
    report->id = from_wire(locked->id());
  } else if (const auto* executed = payload_as<wire::Executed>(event)) {
    begin(report, event, Kind::kExecuted, executed->id().epoch());
    report->id = from_wire(executed->id());
    report->touched.reads.insert(executed->read().begin(), executed->read().end());
    report->touched.writes.insert(executed->written().begin(), executed->written().end());
    report->restarts = executed->restarts();
    report->changes = values_in(executed->changes());
  } else if (const auto* checkpointed = payload_as<wire::Checkpointed>(event)) {
    begin(report, event, Kind::kCheckpointed, checkpointed->epoch());
    report->hash = checkpointed->hash();
  } else if (const auto* completed = payload_as<wire::Completed>(event)) {
    begin(report, event, Kind::kCompleted, completed->epoch());
    report->hash = completed->hash();
  } else {
    return false;
  }
  return true;
}

}  // namespace

bool Reports::needs(Topic topic) {
  return Order::needs(topic) || is_about<wire::Began, wire::Entered, wire::Locked, wire::Executed,
                                         wire::Checkpointed, wire::Completed>(topic);
}

void Reports::take_in(const TraceEvent& event) {
  seen_ = event.index;
  order_->follow(event);
  due_ = {};
  if (read_report(event, &last_)) {
    if (!waiting_.empty() || last_.epoch > order_->through()) {
      waiting_.push_back(last_);
    } else if (make_due(&last_)) {
      due_ = {&last_, 1};
    }
  }
  if (waiting_.empty()) return;
  waited_.clear();
  while (!waiting_.empty() && waiting_.front().epoch <= order_->through()) {
    if (make_due(&waiting_.front())) waited_.push_back(std::move(waiting_.front()));
    waiting_.pop_front();
  }
  due_ = waited_;
}

bool Reports::make_due(Report* report) {
  report->placed = order_->find(report->id);
  return !is_invalidated(*report);
}

bool Reports::is_invalidated(const Report& report) {
  if (!asynchronous_) return false;
  const NodeId server = report.event.node;
  if (report.kind == Kind::kBegan) diverged_.erase(server);
  const bool diverges =
      report.kind == Kind::kEntered && report.order != order_->digest(report.epoch);
  if (diverges) diverged_.insert(server);
  return diverged_.contains(server);
}

void ReportChecker::on_event(const TraceEvent& event) {
  if (!Reports::interests().contains(event.kind)) return;
  for (const Report& report : reports_->due(event)) judge(report);
}

}  // namespace seedbed::calvin
