// The workloads that dynamo brings along.
#pragma once

#include <vector>

#include "sim/run/protocol.h"

namespace seedbed::dynamo {

// "key_value" and "shared_cart".
std::vector<WorkloadSpec> own_workloads();

}  // namespace seedbed::dynamo
