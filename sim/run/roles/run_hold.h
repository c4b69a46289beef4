// RunHold: a view by which the programs of a run keep it going: for an inspection of a node
// (sim/os/process/inspection.h), or for state that is late. Only a run with real servers has one.
#pragma once

#include <functional>

#include "sim/core/time.h"

namespace seedbed {

struct RunHold {
  bool is_held = false;              // the run does not end with its scenario
  std::function<void()> end_faults;  // no further fault begins
  // For so long after the faults, the run waits for its clients and for unsettled checks.
  Duration patience{};
  std::function<bool()> has_violation;  // so that waiting would not change the verdict
};

}  // namespace seedbed
