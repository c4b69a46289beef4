// Plan: a definition together with its encoding in the log. It is immutable, so sagas can share one
// and still behave as values.
//
//   PlanReader plans;
//   const PlanPtr plan = plans.read(record.plan);
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "protocols/parts/shop/definition.h"

namespace seedbed::saga {

struct Plan {
  Definition definition;
  std::string bytes = definition.bytes();
};
using PlanPtr = std::shared_ptr<const Plan>;

inline PlanPtr plan_of(Definition definition) {
  return std::make_shared<const Plan>(Plan{.definition = std::move(definition)});
}

// Decodes plans and caches the last one, since consecutive sagas nearly always have the same plan.
class PlanReader {
 public:
  // Returns null if `bytes` is malformed or the definition is invalid.
  PlanPtr read(std::string_view bytes) {
    if (last_ != nullptr && last_->bytes == bytes) return last_;
    std::optional<Definition> definition = Definition::from(bytes);
    last_ = definition ? plan_of(*std::move(definition)) : nullptr;
    return last_;
  }

 private:
  PlanPtr last_;
};

}  // namespace seedbed::saga
