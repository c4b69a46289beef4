// Executes the shop's operations (sim/history/orders.h) in a transaction of any store. The effects
// and the keys accessed depend only on the request and the values read.
#pragma once

#include "sim/core/result.h"
#include "sim/history/operation.h"
#include "sim/workload/transaction.h"

namespace seedbed::shop {

// Blocks. Executes `what` in `transaction`, without committing.
Result<Response> carry_out(const Operation& what, Transaction& transaction);

}  // namespace seedbed::shop
