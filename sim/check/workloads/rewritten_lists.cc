#include "sim/check/workloads/rewritten_lists.h"

#include <map>
#include <set>
#include <utility>

namespace seedbed {
namespace {

// The predecessor of each list element, by key and element; kNoValue for the first.
using Before = std::map<std::pair<ValueId, ValueId>, ValueId>;

Before before_each(const History& history) {
  Before before;
  for (const Entry& entry : history.entries()) {
    if (!entry.ok()) continue;
    for (const Step& step : history.steps(entry)) {
      if (step.kind != StepKind::kRead) continue;
      ValueId last = kNoValue;
      for (const ValueId element : history.elements(step)) {
        before.emplace(std::pair(step.key, element), last);
        last = element;
      }
    }
  }
  return before;
}

Step read_of(ValueId key, ValueId found) {
  return {.kind = StepKind::kRead,
          .found = found == kNoValue ? Found::kNothing : Found::kValue,
          .key = key,
          .value = found};
}

}  // namespace

History lists_as_registers(const History& history) {
  const Before before = before_each(history);
  HistoryParts parts = history.parts();
  parts.steps.clear();
  parts.elements.clear();
  for (Entry& entry : parts.entries) {
    const std::span<const Step> steps = history.steps(entry);
    entry.steps.first = static_cast<uint32_t>(parts.steps.size());
    std::set<ValueId> appended;
    for (const Step& step : steps) {
      if (step.kind == StepKind::kAppend) {
        const auto base = before.find({step.key, step.value});
        if (appended.insert(step.key).second && base != before.end()) {
          parts.steps.push_back(read_of(step.key, base->second));
        }
        parts.steps.push_back({.kind = StepKind::kWrite, .key = step.key, .value = step.value});
      } else if (step.found != Found::kCollection) {
        parts.steps.push_back(step);
      } else {
        const auto found = history.elements(step);
        parts.steps.push_back(read_of(step.key, found.empty() ? kNoValue : found.back()));
      }
    }
    entry.steps.count = static_cast<uint32_t>(parts.steps.size()) - entry.steps.first;
  }
  return History(std::move(parts));
}

}  // namespace seedbed
