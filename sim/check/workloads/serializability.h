// Serializability: whether transactions happened as if one after the other, and those that did not
// overlap, in the order in which they were seen to.
//
//   SerializabilityChecker checker("StrictSerializable");
//
// IsolationChecker (isolation_checker.h) asks the same, and for any other level.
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
