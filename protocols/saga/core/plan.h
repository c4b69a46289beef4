// Plan: a definition together with its bytes in the log. It never changes, so all sagas that go by
// it can have the same one, and are values nonetheless.
//
//   PlanReader plans;
//   const PlanPtr plan = plans.read(record.plan);
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "protocols/saga/definition.h"

namespace seedbed::saga {

struct Plan {
  Definition definition;
  std::string bytes = definition.bytes();
};
using PlanPtr = std::shared_ptr<const Plan>;

inline PlanPtr plan_of(Definition definition) {
  return std::make_shared<const Plan>(Plan{.definition = std::move(definition)});
}

// Nearly every saga of a log has the definition of the one before it: that is read once.
class PlanReader {
 public:
  // Null if the bytes are no definition, or one with a mistake.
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
