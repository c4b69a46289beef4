// The rules of each service model. Each function adds the anomalies of one key to `outcome`.
#pragma once

#include <vector>

#include "sim/check/services/tenure.h"
#include "sim/check/workloads/outcome.h"
#include "sim/history/service_operation.h"

namespace seedbed {

// In the order of their invocations.
using ServiceOperations = std::vector<const ServiceOperation*>;

// One feed, lock or queue.
struct ServiceObject {
  ServiceOperations operations;
  const EventTimes& times;
};

void check_feed(const ServiceObject& feed, WorkloadOutcome* outcome);
void check_lease(const ServiceObject& lock, WorkloadOutcome* outcome);
void check_job_queue(const ServiceObject& queue, WorkloadOutcome* outcome);

// Of two ok operations, the one that returned first. `known` may be null.
inline const Entry* first_to_return(const Entry* known, const Entry* other) {
  return known != nullptr && known->returned < other->returned ? known : other;
}

}  // namespace seedbed
