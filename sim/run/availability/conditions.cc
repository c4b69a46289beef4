#include "sim/run/availability/conditions.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/fault/catalogue.h"

namespace seedbed {

void ServiceConditions::follow(const TraceEvent& event) {
  switch (event.kind) {
    case EventKind::kFaultBegin: begin_fault(event); break;
    case EventKind::kFaultEnd: active_faults_.erase(event.id); break;
    case EventKind::kFault:
      is_disturbed_ = true;
      if (event.name == info(FaultKind::kLateMessage).name ||
          event.name == info(FaultKind::kLateDuplicate).name)
        late_arrivals_.push_back(event.time + Duration(static_cast<int64_t>(event.value)));
      break;
    case EventKind::kDrop:
      is_disturbed_ |= static_cast<DropReason>(event.value) != DropReason::kUnserved;
      break;
    case EventKind::kHeal: healing_ = fact(event, "the faults are over"); break;
    case EventKind::kOutside: lost_.insert(event.node); break;
    case EventKind::kAssumption: is_disturbed_ = has_broken_assumption_ = true; break;
    default: break;
  }
}

void ServiceConditions::begin_fault(const TraceEvent& event) {
  const FaultInfo* const fault = find_fault(event.name);
  if (fault != nullptr && !fault->order.empty() && fault->kind != FaultKind::kEarlyTimeout) {
    last_order_ =
        fact(event, fmt::format("the last planned operation: {} {}", event.name, event.bytes));
    return;
  }
  is_disturbed_ = true;
  const bool is_on_links = fault == nullptr || fault->group == FaultGroup::kNetwork;
  active_faults_[event.id] = is_on_links ? kWorld : event.node;
}

bool ServiceConditions::has_late_arrival(Time from, Time to) const {
  return std::ranges::any_of(late_arrivals_, [=](Time time) { return from <= time && time <= to; });
}

bool ServiceConditions::is_healed() const {
  return healing_ && !has_broken_assumption_ &&
         std::ranges::all_of(active_faults_,
                             [this](const auto& fault) { return is_lost(fault.second); });
}

}  // namespace seedbed
