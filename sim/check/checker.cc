#include "sim/check/checker.h"

#include <utility>

namespace seedbed {
namespace {

// The order in which a verdict considers the results of checks.
int severity_of(CheckStatus status) {
  switch (status) {
    case CheckStatus::kPass: return 0;
    case CheckStatus::kInconclusive: return 1;
    case CheckStatus::kExpectedWeakness: return 2;
    case CheckStatus::kAssumptionBroken: return 3;
    case CheckStatus::kLiveness: return 4;
    case CheckStatus::kViolation: return 5;
  }
  return 0;
}

}  // namespace

std::string_view to_string(CheckStatus status) {
  switch (status) {
    case CheckStatus::kPass: return "pass";
    case CheckStatus::kViolation: return "violation";
    case CheckStatus::kExpectedWeakness: return "expected-weakness";
    case CheckStatus::kLiveness: return "liveness";
    case CheckStatus::kAssumptionBroken: return "assumption-broken";
    case CheckStatus::kInconclusive: return "inconclusive";
  }
  return "unknown";
}

Fact fact(const TraceEvent& event, std::string text) {
  return Fact{
      .event = event.index, .time = event.time, .node = event.node, .text = std::move(text)};
}

CheckResult Checker::result() const {
  CheckResult result = result_;
  if (concluded_) return result;
  if (result.evaluated > 0) {
    result.status = CheckStatus::kPass;
  } else {
    result.status = CheckStatus::kInconclusive;
    result.message = "nothing to evaluate: the run never did what this check looks at";
  }
  return result;
}

void Checker::violate(const TraceEvent& at, std::string message, std::vector<Fact> facts,
                      Contrast contrast) {
  conclude(CheckStatus::kViolation, std::move(message), std::move(facts), at.index,
           std::move(contrast));
}

void Checker::excuse_by(std::string weakness, CheckStatus excused, std::string message,
                        std::vector<Fact> facts, EventIndex at, Contrast contrast) {
  // Without an id, the excuse is that the run could not show whether the promise is kept.
  record({.status = weakness.empty() ? CheckStatus::kInconclusive : CheckStatus::kExpectedWeakness,
          .message = std::move(message),
          .facts = std::move(facts),
          .contrast = std::move(contrast),
          .event = at,
          .weakness = std::move(weakness),
          .excused = excused});
}

void Checker::conclude(CheckStatus status, std::string message, std::vector<Fact> facts,
                       EventIndex at, Contrast contrast) {
  record({.status = status,
          .message = std::move(message),
          .facts = std::move(facts),
          .contrast = std::move(contrast),
          .event = at});
}

void Checker::record(CheckResult finding) {
  finding.name = result_.name;
  finding.evaluated = result_.evaluated;
  if (!finding.contrast.decided && !finding.facts.empty()) {
    finding.contrast.decided = finding.facts.back();
  }
  if (lists_violations_ && finding.status == CheckStatus::kViolation) {
    violations_.push_back(finding);
  }
  if (concluded_ && severity_of(finding.status) <= severity_of(result_.status)) return;
  concluded_ = true;
  result_ = std::move(finding);
}

}  // namespace seedbed
