#include "protocols/maelstrom/harness/set_check.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <utility>
#include <vector>

namespace seedbed::maelstrom::harness {
namespace {

// Compares by index. Null is before every operation.
bool is_before(const Op* a, const Op* b) {
  return b != nullptr && (a == nullptr || a->index < b->index);
}

struct SetElement {
  size_t value = 0;
  const Op* known = nullptr;  // a completion
  // Invocations of reads.
  const Op* last_present = nullptr;
  const Op* last_absent = nullptr;

  // Final reads begin at the same moment. Jepsen goes by whichever happens to be invoked last; here
  // each of them counts.
  bool is_lost() const {
    return known != nullptr && is_before(known, last_absent) &&
           (last_absent->is_final || is_before(last_present, last_absent));
  }
  bool is_stable() const { return !is_lost() && is_before(last_absent, last_present); }
  // Whole milliseconds from `known` to the invocation `read`, which may be null; at least 0.
  int64_t latency_until(const Op* read) const {
    return read == nullptr ? 0 : std::max<int64_t>((read->time + 1ns - known->time) / 1ms, 0);
  }
  int64_t stable_latency() const { return latency_until(last_absent); }
};

struct SetTimeline {
  std::vector<SetElement> elements;
  std::map<size_t, size_t> duplicated;  // how often one read had an element, at most
  std::optional<Json> invented;         // the first element that nobody had added

  void add_read(const Op& invocation, const Op& completion) {
    std::vector<size_t> counts(elements.size());
    for (const Json& found : completion.value) {
      if (found.is_number_unsigned() && found.get<size_t>() < counts.size()) {
        ++counts[found.get<size_t>()];
      } else if (!invented) {
        invented.emplace(found);
      }
    }
    for (SetElement& element : elements) {
      const size_t count = counts[element.value];
      const Op*& last = count > 0 ? element.last_present : element.last_absent;
      if (is_before(last, &invocation)) last = &invocation;
      if (count > 0 && element.known == nullptr) element.known = &completion;
      if (count > 1) duplicated[element.value] = std::max(duplicated[element.value], count);
    }
  }
};

SetTimeline timeline_of(const Ops& ops) {
  SetTimeline timeline;
  for (const Op& op : ops) {
    if (op.f == "read") {
      if (op.ok()) timeline.add_read(ops[op.invocation], op);
    } else if (op.is_invocation()) {
      timeline.elements.push_back({.value = timeline.elements.size()});
    } else if (op.ok()) {
      SetElement& element = timeline.elements.at(op.value.get<size_t>());
      if (element.known == nullptr) element.known = &op;
    }
  }
  return timeline;
}

using SetElements = std::vector<const SetElement*>;

void add_elements(Edn& details, const std::string& name, const SetElements& elements) {
  Edn values = Edn::list();
  for (const SetElement* element : elements) values.add(Edn::number(element->value));
  details.with(name + "-count", Edn::number(elements.size())).with(name, std::move(values));
}

Edn worst_stale(SetElements stale) {
  constexpr size_t kShown = 8;
  std::stable_sort(stale.begin(), stale.end(), [](const SetElement* a, const SetElement* b) {
    return a->stable_latency() > b->stable_latency();
  });
  stale.resize(std::min(stale.size(), kShown));
  Edn worst = Edn::list();
  for (const SetElement* element : stale) {
    worst.add(Edn::map()
                  .with("element", Edn::number(element->value))
                  .with("outcome", Edn::keyword("stable"))
                  .with("stable-latency", Edn::number(element->stable_latency())));
  }
  return worst;
}

void add_tolerated_flaws(const SetTimeline& timeline, Analysis& analysis) {
  Edn duplicated = Edn::map();
  for (const auto& [value, count] : timeline.duplicated)
    duplicated.with_key(Edn::number(value), Edn::number(count));
  analysis.details.with("duplicated-count", Edn::number(timeline.duplicated.size()))
      .with("duplicated", std::move(duplicated));
  if (!timeline.duplicated.empty()) {
    analysis.notes.push_back(
        fmt::format("a read returned {} more than once", timeline.duplicated.begin()->first));
  }
  if (timeline.invented) {
    analysis.notes.push_back(
        fmt::format("a read returned {}, which no client had added", excerpt(*timeline.invented)));
  }
}

}  // namespace

Analysis check_set(const Ops& ops) {
  const SetTimeline timeline = timeline_of(ops);
  SetElements lost;
  SetElements stale;
  SetElements never_read;
  std::vector<int64_t> stable_latencies;
  std::vector<int64_t> lost_latencies;
  for (const SetElement& element : timeline.elements) {
    if (element.is_lost()) {
      lost.push_back(&element);
      lost_latencies.push_back(element.latency_until(element.last_present));
    } else if (element.is_stable()) {
      stable_latencies.push_back(element.stable_latency());
      if (element.stable_latency() > 0) stale.push_back(&element);
    } else {
      never_read.push_back(&element);
    }
  }
  Analysis analysis;
  if (!lost.empty()) {
    const SetElement& first = *lost.front();
    analysis.find(
        Validity::kInvalid,
        fmt::format("{} of {} elements are lost; {} was known at {} ms, and process {} "
                    "did not read it at {} ms",
                    lost.size(), timeline.elements.size(), first.value, first.known->time / 1ms,
                    first.last_absent->process, first.last_absent->time / 1ms));
  } else if (stable_latencies.empty()) {
    analysis.find(Validity::kUnknown, "no element was added and then read");
  }
  Edn& details = analysis.details;
  details.with("attempt-count", Edn::number(timeline.elements.size()))
      .with("stable-count", Edn::number(stable_latencies.size()));
  add_elements(details, "lost", lost);
  add_elements(details, "never-read", never_read);
  add_elements(details, "stale", stale);
  details.with("worst-stale", worst_stale(stale));
  add_tolerated_flaws(timeline, analysis);
  if (!lost.empty()) details.with("lost-latencies", quantiles(lost_latencies));
  if (!stable_latencies.empty()) details.with("stable-latencies", quantiles(stable_latencies));
  return analysis;
}

}  // namespace seedbed::maelstrom::harness
