// Tells the scenarios of `seedbed exec` from others, for a caller that does not know their schema.
#pragma once

#include "sim/run/roles/option_value.h"

namespace seedbed {

inline bool is_of_exec(const Scenario& scenario) {
  return option_value(scenario, {"exec", "time_limit_ms"}) > 0;
}

}  // namespace seedbed
