// Strict serializability: whether transactions are equivalent to a serial execution that respects
// their real-time order.
//
//   SerializabilityChecker checker("StrictSerializable");
//
// IsolationChecker (isolation_checker.h) checks this or any other level.
#pragma once

#include <string>
#include <utility>

#include "sim/check/workloads/isolation_checker.h"

namespace seedbed {

// Evaluates transactions that ended ok.
class SerializabilityChecker final : public IsolationChecker {
 public:
  explicit SerializabilityChecker(std::string name) : IsolationChecker(std::move(name), {}) {}
};

}  // namespace seedbed
