#include "protocols/calvin/checks/reports.h"

#include <utility>

#include "protocols/calvin/convert.h"
#include "sim/check/payload.h"

namespace seedbed::calvin {
namespace {

using Kind = Report::Kind;

Report make_report(const TraceEvent& event, Kind kind, Epoch epoch) {
  Report report{.kind = kind,
                .epoch = epoch,
                .id = {},
                .transactions = {},
                .touched = {},
                .changes = {},
                .event = event};
  report.event.name = report.event.bytes = {};
  report.event.payload = nullptr;
  return report;
}

}  // namespace

std::optional<Report> report_of(const TraceEvent& event) {
  if (event.kind == EventKind::kStart) return make_report(event, Kind::kBegan, 0);
  if (event.kind != EventKind::kProbe) return std::nullopt;
  if (const auto* began = payload_as<wire::Began>(event)) {
    Report report = make_report(event, Kind::kBegan, began->epoch());
    report.hash = began->hash();
    return report;
  }
  if (const auto* entered = payload_as<wire::Entered>(event)) {
    Report report = make_report(event, Kind::kEntered, entered->epoch());
    for (const wire::TxnId& id : entered->transactions()) {
      report.transactions.push_back(from_wire(id));
    }
    report.order = entered->order();
    return report;
  }
  if (const auto* locked = payload_as<wire::Locked>(event)) {
    Report report = make_report(event, Kind::kLocked, locked->id().epoch());
    report.id = from_wire(locked->id());
    return report;
  }
  if (const auto* executed = payload_as<wire::Executed>(event)) {
    Report report = make_report(event, Kind::kExecuted, executed->id().epoch());
    report.id = from_wire(executed->id());
    report.touched.reads.insert(executed->read().begin(), executed->read().end());
    report.touched.writes.insert(executed->written().begin(), executed->written().end());
    report.restarts = executed->restarts();
    report.changes = values_in(executed->changes());
    return report;
  }
  if (const auto* checkpointed = payload_as<wire::Checkpointed>(event)) {
    Report report = make_report(event, Kind::kCheckpointed, checkpointed->epoch());
    report.hash = checkpointed->hash();
    return report;
  }
  if (const auto* completed = payload_as<wire::Completed>(event)) {
    Report report = make_report(event, Kind::kCompleted, completed->epoch());
    report.hash = completed->hash();
    return report;
  }
  return std::nullopt;
}

const std::vector<Report>& Reports::due(const TraceEvent& event) {
  if (event.index <= seen_ && event.index != kNoEvent) return due_;
  seen_ = event.index;
  order_->follow(event);
  due_.clear();
  if (auto report = report_of(event)) {
    if (!waiting_.empty() || report->epoch > order_->through()) {
      waiting_.push_back(*std::move(report));
    } else if (!is_void(*report)) {
      due_.push_back(*std::move(report));
    }
  }
  while (!waiting_.empty() && waiting_.front().epoch <= order_->through()) {
    if (!is_void(waiting_.front())) due_.push_back(std::move(waiting_.front()));
    waiting_.pop_front();
  }
  return due_;
}

bool Reports::is_void(const Report& report) {
  if (!asynchronous_) return false;
  const NodeId server = report.event.node;
  if (report.kind == Kind::kBegan) astray_.erase(server);
  const bool strays = report.kind == Kind::kEntered && report.order != order_->digest(report.epoch);
  if (strays) astray_.insert(server);
  return astray_.contains(server);
}

void ReportChecker::on_event(const TraceEvent& event) {
  if (!Reports::interests().contains(event.kind)) return;
  for (const Report& report : reports_->due(event)) judge(report);
}

}  // namespace seedbed::calvin
