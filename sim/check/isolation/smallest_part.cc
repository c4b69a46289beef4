#include "sim/check/isolation/smallest_part.h"

#include <algorithm>
#include <numeric>
#include <tuple>
#include <utility>
#include <vector>

#include "sim/check/counterexample/delta_debugging.h"
#include "sim/check/isolation/order_edges.h"
#include "sim/check/isolation/versions.h"
#include "sim/check/isolation/write_order.h"

namespace seedbed {
namespace {

// The search steps charged for each transaction that is checked again.
constexpr uint64_t kStepsOfTransaction = 100;

class Parts {
 public:
  explicit Parts(const History& history) : history_(history) {
    for (uint32_t i = 0; i < history.size(); ++i) {
      for (const Step& step : history.steps(history.entries()[i])) {
        if (step.kind != StepKind::kRead) writers_.emplace_back(step.key, step.value, i);
      }
    }
    std::sort(writers_.begin(), writers_.end());
  }

  History part(const std::vector<size_t>& chosen) const {
    std::vector<bool> is_there(history_.size(), false);
    for (const size_t one : chosen) is_there[one] = true;
    HistoryParts parts{.format = history_.parts().format,
                       .order = history_.order(),
                       .places = history_.parts().places,
                       .convention = history_.convention()};
    for (const size_t one : chosen) {
      Entry& copy = parts.entries.emplace_back(history_.entries()[one]);
      copy.steps.first = static_cast<uint32_t>(parts.steps.size());
      copy.steps.count = 0;
      for (const Step& step : history_.steps(history_.entries()[one])) {
        if (step.kind == StepKind::kRead && !is_explained(step, is_there)) continue;
        add(step, &parts);
        ++copy.steps.count;
      }
    }
    return History(std::move(parts));
  }

 private:
  using Writer = std::tuple<ValueId, ValueId, uint32_t>;  // key, value and transaction

  bool is_explained(const Step& step, const std::vector<bool>& is_there) const {
    const auto known = [&](ValueId value) {
      auto at = std::lower_bound(writers_.begin(), writers_.end(), Writer(step.key, value, 0));
      for (; at != writers_.end() && *at <= Writer(step.key, value, ~0u); ++at) {
        if (!is_there[std::get<2>(*at)]) return false;
      }
      return true;
    };
    const auto elements = history_.elements(step);
    return (step.found != Found::kValue || known(step.value)) &&
           std::all_of(elements.begin(), elements.end(), known);
  }

  void add(Step step, HistoryParts* parts) const {
    const auto intern = [&](ValueId value) {
      return value == kNoValue ? kNoValue : parts->values.intern(history_.text(value));
    };
    const auto elements = history_.elements(step);
    step.elements = {static_cast<uint32_t>(parts->elements.size()),
                     static_cast<uint32_t>(elements.size())};
    for (const ValueId element : elements) parts->elements.push_back(intern(element));
    step.key = intern(step.key);
    step.value = intern(step.value);
    parts->steps.push_back(step);
  }

  const History& history_;
  std::vector<Writer> writers_;  // sorted
};

bool has_no_order(const History& history, const LevelInfo& level, uint64_t max_steps) {
  const Versions versions(history);
  const OrderGraph known = known_order(history, versions);
  WriteOrder writes(versions, known, level.strength, level.along);
  const WriteOrder::Outcome outcome = writes.find(max_steps);
  return outcome == WriteOrder::Outcome::kContradiction ||
         outcome == WriteOrder::Outcome::kImpossible;
}

// The indices in a history of `size` entries that are within `radius` of one of `suspects`.
std::vector<size_t> neighbours(std::vector<uint32_t> suspects, size_t radius, size_t size) {
  std::sort(suspects.begin(), suspects.end());
  std::vector<size_t> near;
  size_t next = 0;
  for (const size_t suspect : suspects) {
    next = std::max(next, suspect - std::min(suspect, radius));
    for (; next < std::min(size, suspect + radius + 1); ++next) near.push_back(next);
  }
  return near;
}

}  // namespace

History smallest_part(const History& history, const LevelInfo& level,
                      const std::vector<uint32_t>& guilty, uint64_t max_steps) {
  return smallest_part(history, level, guilty, {}, max_steps);
}

History smallest_part(const History& history, const LevelInfo& level,
                      const std::vector<uint32_t>& guilty, const std::vector<uint32_t>& suspects,
                      uint64_t max_steps) {
  const Parts parts(history);
  std::vector<size_t> chosen;
  const auto suffices = [&](std::vector<size_t> some) {
    if (some.empty() || !has_no_order(parts.part(some), level, max_steps)) return false;
    chosen = std::move(some);
    return true;
  };
  for (size_t radius = 0; radius * 8 < guilty.size(); radius = radius * 8 + 16) {
    if (suffices(neighbours(suspects, radius, history.size()))) break;
  }
  if (chosen.empty() && !suffices({guilty.begin(), guilty.end()})) {
    chosen.resize(history.size());
    std::iota(chosen.begin(), chosen.end(), 0);
  }
  uint64_t looked_at = 0;
  leave_out_parts([&] { return chosen.size(); },
                  [&](size_t begin, size_t end) {
                    if (looked_at > max_steps) return false;
                    looked_at += kStepsOfTransaction * chosen.size();
                    std::vector<size_t> rest = without(chosen, begin, end);
                    if (!has_no_order(parts.part(rest), level, max_steps / 100)) return false;
                    chosen = std::move(rest);
                    return true;
                  });
  return parts.part(chosen);
}

}  // namespace seedbed
