// What a program learns about the run's workload, in the message `init` or in node.json.
#pragma once

#include "sim/programs/records/json.h"
#include "sim/run/defaults.h"

namespace seedbed::programs {

// Null if the scenario sets none of the fields. The libraries have the same defaults.
inline Json shape_of(const run::Workload& workload) {
  if (!workload.has_keys() && !workload.has_max_value_bytes() && workload.omitted_operations() == 0)
    return nullptr;
  return {{"keys", VALUE_OR_DEFAULT(workload, keys)},
          {"max_value_bytes", workload.max_value_bytes()},
          {"omitted_operations", workload.omitted_operations()}};
}

}  // namespace seedbed::programs
