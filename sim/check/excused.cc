#include "sim/check/excused.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace seedbed {

ExcusedChecker::ExcusedChecker(std::unique_ptr<Checker> inner)
    : Checker(inner->name()), inner_(std::move(inner)) {
  inner_->list_violations();
}

void ExcusedChecker::on_event(const TraceEvent& event) {
  if (inner_->interests().contains(event.kind)) inner_->on_event(event);
}

void ExcusedChecker::finish() {
  inner_->finish();
  CheckResult result = inner_->result();
  evaluated(result.evaluated);
  if (result.status == CheckStatus::kPass) return;
  if (result.status == CheckStatus::kExpectedWeakness) {
    return excuse_by(std::move(result.weakness), result.excused, std::move(result.message),
                     std::move(result.facts), result.event, std::move(result.contrast));
  }
  if (result.status != CheckStatus::kViolation) {
    return conclude(result.status, std::move(result.message), std::move(result.facts), result.event,
                    std::move(result.contrast));
  }
  for (const CheckResult& violation : inner_->violations()) {
    classify(violation);
    if (violated()) return;
  }
}

void ExcusedChecker::classify(CheckResult violation) {
  std::optional<Excuse> excuse = this->excuse(violation);
  const auto is_later = [&](const Fact& cause) {
    return violation.event != kNoEvent && cause.event > violation.event;
  };
  if (!excuse || std::any_of(excuse->facts.begin(), excuse->facts.end(), is_later)) {
    return conclude(CheckStatus::kViolation, std::move(violation.message),
                    std::move(violation.facts), violation.event, std::move(violation.contrast));
  }
  violation.facts.insert(violation.facts.begin(), excuse->facts.begin(), excuse->facts.end());
  excuse_by(std::move(excuse->weakness), CheckStatus::kViolation,
            fmt::format("{}; {}", violation.message, excuse->because), std::move(violation.facts),
            violation.event, std::move(violation.contrast));
}

}  // namespace seedbed
