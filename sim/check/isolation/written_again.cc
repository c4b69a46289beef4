#include "sim/check/isolation/written_again.h"

#include <algorithm>
#include <utility>

#include "sim/check/isolation/versions.h"

namespace seedbed {
namespace {

constexpr std::string_view kMark = "(beginning)";
constexpr std::string_view kOver = "over";
constexpr std::string_view kNilText = "nil";
constexpr NodeId kBeginningClient{~0u};

bool attributes_initial_reads(const History& history) {
  return history.order() == Order::kSessions && !has_returns_only(history);
}

// The keys to which `text` is written.
std::set<ValueId> keys_written(const History& history, std::string_view text) {
  std::set<ValueId> keys;
  const std::optional<ValueId> value = history.parts().values.find(text);
  if (!value) return keys;
  for (const Step& step : history.parts().steps) {
    if (step.kind == StepKind::kWrite && step.value == *value) keys.insert(step.key);
  }
  return keys;
}

}  // namespace

void Beginning::come_after(const Entry& entry, const std::string& name) {
  if (!has(name)) return;
  Step step{.kind = StepKind::kPredicateRead, .key = parts_.values.intern(name)};
  if (entry.outcome() != Outcome::kInfo) {
    step = {.kind = StepKind::kRead,
            .found = Found::kValue,
            .key = parts_.values.intern(kMark),
            .value = parts_.values.intern(kOver)};
  }
  parts_.steps.push_back(step);
}

void Beginning::add(std::string_view initial) {
  if (empty()) return;
  Entry first{.client = kBeginningClient};
  for (Entry& entry : parts_.entries) {
    first.id = std::max(first.id, entry.id + 1);
    entry.invoked = EventIndex{number(entry.invoked) + 2};
    if (entry.returned != kNoEvent) entry.returned = EventIndex{number(entry.returned) + 2};
  }
  first.operation.function = kTransaction;
  first.response = Response::done();
  first.returned = parts_.order == Order::kRealTime ? EventIndex{1} : kNoEvent;
  first.steps.first = static_cast<uint32_t>(parts_.steps.size());
  const auto write = [&](std::string_view name, std::string_view value) {
    parts_.steps.push_back({.kind = StepKind::kWrite,
                            .key = parts_.values.intern(name),
                            .value = parts_.values.intern(value)});
    ++first.steps.count;
  };
  write(kMark, kOver);
  for (const std::string& name : names_) write(name, initial);
  parts_.entries.insert(parts_.entries.begin(), std::move(first));
}

bool has_beginning(const History& history) {
  if (history.empty() || history.entries().front().client != kBeginningClient) return false;
  const std::span<const Step> steps = history.steps(history.entries().front());
  return !steps.empty() && history.text(steps.front().key) == kMark;
}

bool has_returns_only(const History& history) {
  if (history.order() != Order::kSessions || history.empty()) return false;
  const Entry& last = history.entries().back();
  return last.place != 0 && last.returned_place == last.place;
}

std::optional<History> with_beginning(const History& transactions) {
  const std::optional<std::string>& given = transactions.convention().initial;
  // In a file, a write of nil makes a register empty again. In a run, "nil" is a value.
  if (attributes_initial_reads(transactions) || (!given && transactions.parts().format.empty())) {
    return std::nullopt;
  }
  const std::string initial = given.value_or(std::string(kNilText));
  const std::set<ValueId> keys = keys_written(transactions, initial);
  if (keys.empty()) return std::nullopt;
  HistoryParts parts = transactions.parts();
  Beginning beginning(&parts);
  for (const ValueId key : keys) beginning.returns(std::string(transactions.text(key)));
  parts.steps.clear();
  for (Entry& entry : parts.entries) {
    const auto first = static_cast<uint32_t>(parts.steps.size());
    const std::span<const Step> steps = transactions.steps(entry);
    for (const Step& step : steps) {
      const bool writes = step.kind == StepKind::kWrite && entry.outcome() != Outcome::kFail;
      if (writes) beginning.come_after(entry, std::string(transactions.text(step.key)));
    }
    for (Step step : steps) {
      if (!given && step.found == Found::kNothing && keys.contains(step.key)) {
        step.found = Found::kValue;
        step.value = parts.values.intern(kNilText);
      }
      parts.steps.push_back(step);
    }
    entry.steps = {first, static_cast<uint32_t>(parts.steps.size()) - first};
  }
  beginning.add(initial);
  return History(std::move(parts));
}

std::optional<History> with_attributed_reads(const History& transactions) {
  const std::optional<std::string>& initial = transactions.convention().initial;
  if (!initial || !attributes_initial_reads(transactions)) return std::nullopt;
  if (keys_written(transactions, *initial).empty()) return std::nullopt;
  HistoryParts parts = transactions.parts();
  parts.convention.initial.reset();
  const Versions versions(transactions);
  for (const Versions::Key& key : versions.keys()) {
    for (const Versions::Read& read : versions.reads(key)) {
      if (key.list || read.found != Versions::kInitial) continue;
      parts.steps[read.step].found = Found::kNothing;
      parts.steps[read.step].value = kNoValue;
    }
  }
  return History(std::move(parts));
}

}  // namespace seedbed
