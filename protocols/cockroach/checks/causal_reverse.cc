#include "protocols/cockroach/checks/causal_reverse.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "protocols/parts/ranges/checks/no_phantoms.h"
#include "protocols/parts/ranges/scan_query.h"
#include "protocols/parts/ranges/words.h"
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

// The same transactions, each of another client, as if each had returned `delay` later.
History with_late_returns(const History& history, Duration delay) {
  HistoryParts parts = history.parts();
  std::vector<std::pair<Time, EventIndex*>> events;
  for (Entry& entry : parts.entries) {
    entry.client = NodeId{static_cast<uint32_t>(events.size() + 1)};
    events.emplace_back(entry.invoked_at, &entry.invoked);
  }
  for (Entry& entry : parts.entries) {
    if (entry.returned != kNoEvent) events.emplace_back(entry.returned_at + delay, &entry.returned);
  }
  std::stable_sort(events.begin(), events.end(),
                   [](const auto& a, const auto& b) { return a.first < b.first; });
  for (size_t i = 0; i < events.size(); ++i) *events[i].second = EventIndex{i + 1};
  return History(std::move(parts));
}

class StrictButForCausalReverse final : public HistoryChecker {
 public:
  explicit StrictButForCausalReverse(Duration max_offset)
      : HistoryChecker("StrictSerializable"), max_offset_(max_offset) {}

 private:
  static constexpr IsolationLevel kStrict = IsolationLevel::kStrictSerializable;

  void judge(const History& history) override {
    for (const Entry& entry : history.entries()) {
      // A later transaction may be what shows the order of earlier ones.
      last_ = std::max(last_, entry.returned);
      recorded_[entry.id] = entry_fact(entry, "");
    }
    if (!history.empty() && history.entries().front().operation.function == ranges::kQuery) {
      return judge_steps(ranges::queries_as_registers(history));
    }
    judge_steps(history);
  }

  void judge_steps(const History& history) {
    const IsolationVerdict strict = judge_isolation(history, {.only = kStrict});
    evaluated(strict.evaluated);
    if (strict.of(kStrict) == LevelStatus::kKept) return;
    if (strict.of(kStrict) == LevelStatus::kUndecided) {
      return conclude(CheckStatus::kInconclusive, strict.why_undecided);
    }
    if (!requires_level(history, IsolationLevel::kSerializable, "")) return;
    std::set<ValueId> keys;
    for (const Step& step : history.parts().steps) keys.insert(step.key);
    for (const ValueId key : keys) {
      const std::string where = fmt::format("on the key {} alone, ", in_quotes(history.text(key)));
      if (!requires_level(steps_on(history, key), kStrict, where)) return;
    }
    const std::string beyond =
        "beyond the maximum offset of " + ranges::in_words(max_offset_) + ", ";
    if (!requires_level(with_late_returns(history, max_offset_), kStrict, beyond)) return;
    const ShownAnomaly& anomaly = *strict.against(kStrict);
    excuse_by(std::string(kCausalReverse), CheckStatus::kViolation,
              fmt::format("causal reverse: {}; transactions without a common key may commit in "
                          "either order within the maximum clock offset",
                          anomaly.sentence),
              facts_of(history, anomaly), last_, {.anomaly = anomaly.sentence});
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
             facts_of(history, anomaly), last_, contrast_of(history, anomaly));
    return false;
  }

  std::vector<Fact> facts_of(const History& history, const ShownAnomaly& anomaly) const {
    std::vector<Fact> facts;
    size_t position = 0;
    for (const ShownTransaction& one : anomaly.shown) {
      ++position;
      const Entry& entry = history.entries()[one.entry];
      if (!recorded_.contains(entry.id)) continue;
      Fact& added = facts.emplace_back(recorded_.at(entry.id));
      added.text = fmt::format("T{}: {}", position, transaction_fact(history, entry).text);
      if (!one.tie.empty()) added.text += "; " + one.tie;
    }
    return facts;
  }

  static Contrast contrast_of(const History& history, const ShownAnomaly& anomaly) {
    std::set<std::string> keys;
    for (const ShownTransaction& one : anomaly.shown) {
      for (const Step& step : history.steps(history.entries()[one.entry])) {
        if (step.kind != StepKind::kRead) keys.emplace(history.text(step.key));
      }
    }
    return {.actual = anomaly.sentence,
            .expected = "an order in which each transaction finds what earlier ones wrote",
            .decided = {},
            .keys = {keys.begin(), keys.end()},
            .anomaly = anomaly.sentence};
  }

  Duration max_offset_;
  std::map<uint64_t, Fact> recorded_;  // by operation; derived histories number events anew
  EventIndex last_ = kNoEvent;
};

}  // namespace

std::unique_ptr<Checker> make_strict_but_for_causal_reverse(Duration max_offset) {
  return std::make_unique<StrictButForCausalReverse>(max_offset);
}

}  // namespace seedbed::cockroach
