// Tells from a run's events whether a fault has struck.
//
//   has_had_fault |= shows_fired_fault(event);
#pragma once

#include "sim/core/event.h"

namespace seedbed::programs {

// True if `event` begins a fault, or is the loss of a message.
inline bool shows_fired_fault(const TraceEvent& event) {
  if (event.kind != EventKind::kDrop)
    return event.kind == EventKind::kFaultBegin || event.kind == EventKind::kFault;
  const auto reason = static_cast<DropReason>(event.value);
  return reason == DropReason::kLoss || reason == DropReason::kCorrupt;
}

}  // namespace seedbed::programs
