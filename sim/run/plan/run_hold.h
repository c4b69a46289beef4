// RunHold: a view by which the programs of a run keep it going for an inspection of a node
// (sim/child/inspection.h). Only a run with real servers has one.
#pragma once

#include <functional>

namespace seedbed {

struct RunHold {
  bool is_held = false;              // the run does not end with its scenario
  std::function<void()> end_faults;  // no further fault begins
};

}  // namespace seedbed
