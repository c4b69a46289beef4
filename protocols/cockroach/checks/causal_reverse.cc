#include "protocols/cockroach/checks/causal_reverse.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/check/history_checker.h"
#include "sim/check/isolation/isolation.h"
#include "sim/check/workloads/transaction_fact.h"

namespace seedbed::cockroach {
namespace {

// The transactions that use `key`, without their other steps.
History steps_on(const History& history, ValueId key) {
  HistoryParts parts;
  parts.elements = history.parts().elements;
  parts.values = history.parts().values;
  parts.convention = history.convention();
  for (const Entry& entry : history.entries()) {
    const auto first = static_cast<uint32_t>(parts.steps.size());
    for (const Step& step : history.steps(entry)) {
      if (step.key == key) parts.steps.push_back(step);
    }
    const auto count = static_cast<uint32_t>(parts.steps.size()) - first;
    if (count > 0) parts.entries.emplace_back(entry).steps = {.first = first, .count = count};
  }
  return History(std::move(parts));
}

class StrictButForCausalReverse final : public HistoryChecker {
 public:
  StrictButForCausalReverse() : HistoryChecker("StrictSerializable") {}

 private:
  static constexpr IsolationLevel kStrict = IsolationLevel::kStrictSerializable;

  void judge(const History& history) override {
    const IsolationVerdict strict = judge_isolation(history, {.only = kStrict});
    evaluated(strict.evaluated);
    if (strict.of(kStrict) == LevelStatus::kKept) return;
    if (strict.of(kStrict) == LevelStatus::kUndecided) {
      return conclude(CheckStatus::kInconclusive, strict.why_undecided);
    }
    // A later transaction may be what shows the order of earlier ones.
    for (const Entry& entry : history.entries()) last_ = std::max(last_, entry.returned);
    if (!requires_level(history, IsolationLevel::kSerializable, "")) return;
    std::set<ValueId> keys;
    for (const Step& step : history.parts().steps) keys.insert(step.key);
    for (const ValueId key : keys) {
      const std::string where = fmt::format("on the key {} alone, ", in_quotes(history.text(key)));
      if (!requires_level(steps_on(history, key), kStrict, where)) return;
    }
    const ShownAnomaly& anomaly = *strict.against(kStrict);
    excuse_by(std::string(kCausalReverse), CheckStatus::kViolation,
              fmt::format("causal reverse: {}; transactions without a common key may commit in "
                          "either order within the maximum clock offset",
                          anomaly.sentence),
              facts_of(history, anomaly), last_);
  }

  // Returns false after it has reported that the history does not keep the level.
  bool requires_level(const History& history, IsolationLevel level, const std::string& where) {
    const IsolationVerdict verdict = judge_isolation(history, {.only = level});
    if (verdict.of(level) == LevelStatus::kKept) return true;
    if (verdict.of(level) == LevelStatus::kUndecided) {
      conclude(CheckStatus::kInconclusive, verdict.why_undecided);
      return false;
    }
    const ShownAnomaly& anomaly = *verdict.against(level);
    conclude(CheckStatus::kViolation,
             fmt::format("{}{} ({}): {}", where, anomaly.name, anomaly.gloss, anomaly.sentence),
             facts_of(history, anomaly), last_);
    return false;
  }

  static std::vector<Fact> facts_of(const History& history, const ShownAnomaly& anomaly) {
    std::vector<Fact> facts;
    for (const ShownTransaction& one : anomaly.shown) {
      Fact& added = facts.emplace_back(transaction_fact(history, history.entries()[one.entry]));
      added.text = fmt::format("T{}: {}", facts.size(), added.text);
      if (!one.tie.empty()) added.text += "; " + one.tie;
    }
    return facts;
  }

  EventIndex last_ = kNoEvent;
};

}  // namespace

std::unique_ptr<Checker> make_strict_but_for_causal_reverse() {
  return std::make_unique<StrictButForCausalReverse>();
}

}  // namespace seedbed::cockroach
