#include "protocols/parts/shop/definition.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/core/codec.h"

namespace seedbed::saga {
namespace {

// The index of a dependency that was not declared earlier.
constexpr uint32_t kNowhere = UINT32_MAX;

}  // namespace

Definition& Definition::compensatable(std::string_view step, const How& how) {
  return add(step, how, StepKind::kCompensatable);
}
Definition& Definition::pivot(std::string_view step, const How& how) {
  return add(step, how, StepKind::kPivot);
}
Definition& Definition::retriable(std::string_view step, const How& how) {
  return add(step, how, StepKind::kRetriable);
}

Definition& Definition::add(std::string_view step, const How& how, StepKind kind) {
  Step added{.name = std::string(step), .service = std::string(how.by), .kind = kind, .after = {}};
  for (const std::string_view earlier : how.after) {
    const auto place = std::find_if(steps_.begin(), steps_.end(),
                                    [&](const Step& one) { return one.name == earlier; });
    added.after.push_back(place == steps_.end() ? kNowhere
                                                : static_cast<uint32_t>(place - steps_.begin()));
  }
  steps_.push_back(std::move(added));
  return *this;
}

// A step depends only on earlier steps, so the recursion terminates.
bool Definition::waits_for(uint32_t later, uint32_t earlier) const {
  const std::vector<uint32_t>& after = steps_[later].after;
  return std::any_of(after.begin(), after.end(), [&](uint32_t step) {
    return step == earlier || (step > earlier && waits_for(step, earlier));
  });
}

std::string Definition::mistake() const {
  if (steps_.empty() || steps_.size() > kMostSteps) {
    return fmt::format("saga '{}' has {} steps; it must have 1 to {}", name_, steps_.size(),
                       kMostSteps);
  }
  for (uint32_t step = 0; step < steps_.size(); ++step) {
    std::string mistake = mistake_of(step);
    if (!mistake.empty()) return fmt::format("saga '{}': {}", name_, mistake);
  }
  return {};
}

std::string Definition::mistake_of(uint32_t number) const {
  const Step& step = steps_[number];
  if (step.name.empty() || step.service.empty()) return "a step has no name, or no service";
  for (uint32_t earlier = 0; earlier < number; ++earlier) {
    if (steps_[earlier].name == step.name)
      return fmt::format("two steps are called '{}'", step.name);
  }
  for (const uint32_t earlier : step.after) {
    if (earlier < number) continue;
    return fmt::format("'{}' comes after a step that is not declared before it", step.name);
  }
  for (uint32_t earlier = 0; earlier < steps_.size(); ++earlier) {
    const Step& other = steps_[earlier];
    const bool must_wait = earlier != number && other.kind < step.kind;
    if (other.kind == StepKind::kPivot && step.kind == StepKind::kPivot && earlier != number) {
      return fmt::format("'{}' and '{}' cannot both be the pivot", other.name, step.name);
    }
    if (must_wait && (earlier > number || !waits_for(number, earlier))) {
      return fmt::format("'{}' cannot be compensated, and must come after '{}'", step.name,
                         other.name);
    }
  }
  return {};
}

std::string Definition::bytes() const { return Codec::encode(name_, steps_); }

std::optional<Definition> Definition::from(std::string_view bytes) {
  Definition definition;
  if (!Codec::decode_into(bytes, definition.name_, definition.steps_)) return std::nullopt;
  if (!definition.mistake().empty()) return std::nullopt;
  return definition;
}

}  // namespace seedbed::saga
