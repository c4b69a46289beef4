#include "sim/check/isolation/proof/legal_reads.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

namespace seedbed {
namespace {

constexpr size_t kMostShown = 8;
constexpr size_t kMostStepsMended = 200;
constexpr size_t kMostAnswers = 3;

class LegalReads {
 public:
  LegalReads(const History& history, const ShownAnomaly& anomaly)
      : history_(history), anomaly_(anomaly) {
    for (const ShownTransaction& one : anomaly.shown) chosen_.insert(one.entry);
    add_writers();
    make_part();
  }

  std::vector<std::string> find() {
    std::vector<std::string> answers;
    for (size_t shown = 0; shown < anomaly_.shown.size(); ++shown) {
      const uint32_t reader = anomaly_.shown[shown].entry;
      const Range steps = part_.entries[place_of(reader)].steps;
      std::set<ValueId> known;  // keys that the transaction has accessed
      for (uint32_t i = steps.first; i < steps.first + steps.count; ++i) {
        const bool first = known.insert(part_.steps[i].key).second;
        if (!first || part_.steps[i].kind != StepKind::kRead) continue;
        if (const auto answer = answer_for(i)) {
          answers.push_back(fmt::format("T{} could have {}", shown + 1, *answer));
        }
        if (answers.size() == kMostAnswers) return answers;
      }
    }
    return answers;
  }

  bool is_small() const {
    return anomaly_.shown.size() <= kMostShown && part_.steps.size() <= kMostStepsMended;
  }

 private:
  using Elements = std::vector<ValueId>;

  std::span<const Step> steps(uint32_t entry) const {
    return history_.steps(history_.entries()[entry]);
  }
  size_t place_of(uint32_t entry) const {
    return static_cast<size_t>(std::distance(chosen_.begin(), chosen_.find(entry)));
  }

  // Adds the writers of the register values read, since a read without its writer constrains
  // nothing.
  void add_writers() {
    std::set<std::pair<ValueId, ValueId>> found;
    for (const uint32_t one : chosen_) {
      for (const Step& step : steps(one)) {
        if (step.found == Found::kValue) found.insert({step.key, step.value});
      }
    }
    for (uint32_t i = 0; i < history_.size() && !found.empty(); ++i) {
      if (history_.entries()[i].outcome() == Outcome::kFail) continue;
      for (const Step& step : steps(i)) {
        if (step.kind == StepKind::kWrite && found.contains({step.key, step.value})) {
          chosen_.insert(i);
        }
      }
    }
  }

  void make_part() {
    part_ = {.format = history_.parts().format,
             .order = history_.order(),
             .convention = history_.convention()};
    for (const uint32_t one : chosen_) {
      for (const Step& step : steps(one)) {
        if (step.kind != StepKind::kWrite && step.kind != StepKind::kAppend) continue;
        written_.insert({own(step.key), own(step.value)});
      }
    }
    for (const uint32_t one : chosen_) {
      Entry& copy = part_.entries.emplace_back(history_.entries()[one]);
      copy.steps = {static_cast<uint32_t>(part_.steps.size()), 0};
      for (Step step : steps(one)) {
        Elements elements;
        for (const ValueId element : history_.elements(step)) elements.push_back(own(element));
        step.key = own(step.key);
        if (step.value != kNoValue) step.value = own(step.value);
        const auto unknown = [&](ValueId value) { return !written_.contains({step.key, value}); };
        if (step.found == Found::kValue && unknown(step.value)) continue;
        std::erase_if(elements, unknown);
        set_elements(&step, elements);
        part_.steps.push_back(step);
        ++copy.steps.count;
      }
    }
  }

  ValueId own(ValueId value) { return part_.values.intern(history_.text(value)); }
  void set_elements(Step* step, const Elements& elements) {
    step->elements = {static_cast<uint32_t>(part_.elements.size()),
                      static_cast<uint32_t>(elements.size())};
    part_.elements.insert(part_.elements.end(), elements.begin(), elements.end());
  }
  std::string_view text(ValueId value) const { return part_.values.text(value); }
  Elements elements(const Step& step) const {
    const auto first = part_.elements.begin() + step.elements.first;
    return {first, first + step.elements.count};
  }

  std::optional<std::string> answer_for(uint32_t read) {
    const Step was = part_.steps[read];
    const bool list = std::any_of(part_.steps.begin(), part_.steps.end(), [&](const Step& step) {
      return step.kind == StepKind::kAppend && step.key == was.key;
    });
    std::optional<std::string> answer = list ? other_list(read) : other_value(read);
    part_.steps[read] = was;
    return answer;
  }

  std::optional<std::string> other_value(uint32_t read) {
    const Step was = part_.steps[read];
    const std::string_view key = text(was.key);
    for (const auto& [written, value] : written_) {
      if (written != was.key || value == was.value) continue;
      part_.steps[read].found = Found::kValue;
      part_.steps[read].value = value;
      if (is_legal()) return fmt::format("read {}={}", key, text(value));
    }
    if (was.found != Found::kNothing) {
      part_.steps[read].found = Found::kNothing;
      part_.steps[read].value = kNoValue;
      if (is_legal()) return fmt::format("found nothing in {}", key);
    }
    return std::nullopt;
  }

  // Tries longer and shorter results for a list read: the longest list read, then unread appends.
  std::optional<std::string> other_list(uint32_t read) {
    const Step was = part_.steps[read];
    const Elements found = elements(was);
    Elements longest;
    part_.steps[read].found = Found::kCollection;
    for (const Step& step : part_.steps) {
      if (step.key == was.key && step.elements.count > longest.size()) longest = elements(step);
    }
    for (const auto& [key, element] : written_) {
      const bool known = std::find(longest.begin(), longest.end(), element) != longest.end();
      if (key == was.key && !known) longest.push_back(element);
    }
    for (size_t size = 0; size <= longest.size(); ++size) {
      if (size == found.size()) continue;
      set_elements(&part_.steps[read], {longest.begin(), longest.begin() + long(size)});
      if (!is_legal()) continue;
      const bool more = size > found.size();
      return fmt::format("{} the {} in {}", more ? "found" : "missed",
                         text(more ? longest[size - 1] : found[size]), text(was.key));
    }
    return std::nullopt;
  }

  bool is_legal() const {
    const IsolationVerdict verdict =
        judge_isolation(History(part_), {.only = anomaly_.refutes, .max_steps = 100'000});
    return verdict.of(anomaly_.refutes) == LevelStatus::kKept;
  }

  const History& history_;
  const ShownAnomaly& anomaly_;
  std::set<uint32_t> chosen_;  // indices of history entries
  std::set<std::pair<ValueId, ValueId>> written_;
  HistoryParts part_;
};

}  // namespace

std::vector<std::string> legal_reads(const History& history, const ShownAnomaly& anomaly) {
  if (anomaly.shown.size() < 2 || anomaly.shown.front().edge.empty()) return {};
  LegalReads reads(history, anomaly);
  return reads.is_small() ? reads.find() : std::vector<std::string>();
}

void find_legal_reads(const History& history, IsolationVerdict* verdict) {
  for (ShownAnomaly& anomaly : verdict->anomalies) anomaly.legal = legal_reads(history, anomaly);
}

}  // namespace seedbed
