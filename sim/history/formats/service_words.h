// Reads the operations of feeds, leases and job queues (docs/reference/service_models.md):
//
//   {:f :publish, :value {:message "a"}}      returns {:position 7}
//   {:f :watch,   :value {:after 6}}          returns {:events [[7 "a"]]}
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/history/service_operation.h"

namespace seedbed {

// The kind of service that has this function, if any has.
std::optional<ServiceKind> service_of(std::string_view function);

struct ServiceReading {
  std::vector<ServiceOperation> operations;  // in the order of their invocations
  const Entry* malformed = nullptr;          // the operation at which reading stopped
  std::string mistake;                       // "the value of publish lacks 'message'"
};

// Reads the operations of `kind`, and skips all others. The result points into `history`.
ServiceReading read_service_operations(const History& history, ServiceKind kind);

}  // namespace seedbed
