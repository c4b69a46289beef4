// ReplicasAgree: in the end all replicas have the same state. The run goes on while they catch up.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>

#include "protocols/primary_backup/invariants.h"
#include "protocols/primary_backup/primary_backup.pb.h"
#include "sim/check/payload.h"
#include "sim/check/replicas/convergence.h"
#include "sim/check/replicas/work_meter.h"

namespace seedbed::primary_backup {

class ReplicasAgree final : public ConvergenceChecker, public WorkMeter {
 public:
  // If the timeouts do not fit the scenario, no primary may last long enough to update a replica.
  // A replica that is only behind then lacks progress, and violates nothing.
  explicit ReplicasAgree(bool has_fitting_timeouts)
      : ConvergenceChecker("ReplicasAgree", digest_of),
        has_fitting_timeouts_(has_fitting_timeouts) {}

  void on_event(const TraceEvent& event) override {
    ConvergenceChecker::on_event(event);
    if (event.kind == EventKind::kOutside) outside_.insert(event.node);
    if (event.kind == EventKind::kOutside || event.kind == EventKind::kCrash)
      applied_.erase(event.node);
    const auto* standing = payload_as<wire::Standing>(event);
    if (standing != nullptr && !outside_.contains(event.node))
      applied_[event.node] = standing->id().index();
  }

  WorkLeft work_left() const override {
    WorkLeft left{.unit = "missing entries"};
    uint64_t latest = 0;
    for (const auto& [replica, index] : applied_) latest = std::max(latest, index);
    for (const auto& [replica, index] : applied_) left.amount += latest - index;
    return left;
  }

  void finish() override {
    if (has_fitting_timeouts_ || work_left().amount == 0) return ConvergenceChecker::finish();
    evaluated(applied_.size());
    conclude(CheckStatus::kLiveness, "some replicas had not applied all entries in the end");
  }

 private:
  bool has_fitting_timeouts_;
  std::map<NodeId, uint64_t> applied_;  // the last index of each healed replica that is up
  std::set<NodeId> outside_;
};

}  // namespace seedbed::primary_backup
