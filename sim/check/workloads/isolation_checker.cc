#include "sim/check/workloads/isolation_checker.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/check/workloads/accessed_keys.h"
#include "sim/check/workloads/rewritten_lists.h"
#include "sim/check/workloads/transaction_fact.h"

namespace seedbed {
namespace {

// In which order transactions came, later ones may have told: it is known when all is.
EventIndex last_return(const History& history) {
  EventIndex last{};
  for (const Entry& entry : history.entries()) {
    if (entry.ok() && entry.is_transaction()) last = std::max(last, entry.returned);
  }
  return last;
}

using KeyNames = std::set<std::string, std::less<>>;

// The keys that several of the anomaly's transactions access; if there is none, all of their keys.
KeyNames keys_shown(const History& history, const ShownAnomaly& anomaly) {
  KeyNames all;
  KeyNames shared;
  for (const ShownTransaction& one : anomaly.shown) {
    for (const std::string& key : keys_accessed(history, history.entries()[one.entry])) {
      if (!all.insert(key).second) shared.insert(key);
    }
  }
  return shared.empty() ? all : shared;
}

// The history as it was known at the event `until`, with only the steps whose keys are kept. It
// keeps every level that the whole history keeps.
History restricted(const History& history, EventIndex until,
                   const std::function<bool(std::string_view key)>& keeps) {
  HistoryParts parts{.elements = history.parts().elements,
                     .values = history.parts().values,
                     .order = history.order(),
                     .convention = history.convention()};
  for (const Entry& entry : history.entries()) {
    if (entry.invoked > until) break;
    const auto first = static_cast<uint32_t>(parts.steps.size());
    for (const Step& step : history.steps(entry)) {
      if (keeps(history.text(step.key))) parts.steps.push_back(step);
    }
    if (parts.steps.size() == first) continue;
    Entry& kept = parts.entries.emplace_back(entry);
    kept.steps = {.first = first, .count = static_cast<uint32_t>(parts.steps.size()) - first};
    if (entry.returned > until) kept.response = Response::info("still running");
  }
  return History(std::move(parts));
}

// The last return of the anomaly's transactions, if the level is broken on their keys by then;
// otherwise the last return of all.
EventIndex evident_at(const History& history, const ShownAnomaly& anomaly, IsolationLevel level) {
  EventIndex last{};
  for (const ShownTransaction& one : anomaly.shown) {
    last = std::max(last, history.entries()[one.entry].returned);
  }
  const KeyNames keys = keys_shown(history, anomaly);
  const History part =
      restricted(history, last, [&](std::string_view key) { return keys.contains(key); });
  const bool broken = judge_isolation(part, {.only = level}).of(level) == LevelStatus::kBroken;
  return broken ? last : last_return(history);
}

// No store may show what nobody wrote, however it appends.
const ShownAnomaly* invented(const IsolationVerdict& verdict) {
  const auto found = std::find_if(
      verdict.anomalies.begin(), verdict.anomalies.end(),
      [](const ShownAnomaly& anomaly) { return anomaly.kind == AnomalyKind::kThinAirRead; });
  return found == verdict.anomalies.end() ? nullptr : &*found;
}

// What should have been there instead.
std::string_view ought(AnomalyKind kind) {
  switch (kind) {
    case AnomalyKind::kThinAirRead: return "a value that some transaction wrote";
    case AnomalyKind::kDuplicateElements: return "each element once";
    case AnomalyKind::kAbortedRead: return "nothing of a transaction that failed";
    case AnomalyKind::kIntermediateRead: return "the last value that the other one wrote there";
    case AnomalyKind::kFutureRead: return "the value before its own write";
    case AnomalyKind::kIncompatibleOrder: return "two reads of which one begins with the other";
    case AnomalyKind::kDirtyUpdate: return "nothing that builds upon what was aborted";
    case AnomalyKind::kOwnWriteMissed: return "what the transaction had written there itself";
    case AnomalyKind::kInternal: return "the same value when it is read again";
    case AnomalyKind::kLostUpdate: return "one of them fails, or finds what the other one wrote";
    case AnomalyKind::kSingleAnti:
      return "either nothing of what the other transaction wrote, or all of it";
    case AnomalyKind::kWriteCircle:
    case AnomalyKind::kReadCircle:
    case AnomalyKind::kNonadjacentAnti:
    case AnomalyKind::kAdjacentAnti:
    case AnomalyKind::kUnorderable: break;
  }
  return "some order in which each finds what those before it wrote; there is none";
}

}  // namespace

void IsolationChecker::judge(const History& history) {
  constexpr IsolationLevel kStrongest = IsolationLevel::kStrictSerializable;
  const IsolationVerdict strict = judge_isolation(history, {.only = kStrongest});
  evaluated(strict.evaluated);
  if (strict.of(kStrongest) == LevelStatus::kKept) return;
  if (strict.of(kStrongest) == LevelStatus::kUndecided) {
    return conclude(CheckStatus::kInconclusive, strict.why_undecided);
  }
  const ShownAnomaly* shown = strict.against(kStrongest);
  if (promised_.level == kStrongest) return report_violations(history, *shown);
  if (const ShownAnomaly* anomaly = invented(strict)) {
    return report_violations(history, *anomaly);
  }
  const History rewritten = promised_.lists_are_rewritten ? lists_as_registers(history) : History();
  const History& judged = promised_.lists_are_rewritten ? rewritten : history;
  const IsolationVerdict own = judge_isolation(judged, {.only = promised_.level});
  if (own.of(promised_.level) == LevelStatus::kBroken) {
    return report_violations(judged, *own.against(promised_.level));
  }
  if (own.of(promised_.level) == LevelStatus::kUndecided) {
    return conclude(CheckStatus::kInconclusive, own.why_undecided);
  }
  if (!promised_.permitted_passes) find(history, *shown, true, last_return(history));
}

// For a caller that may excuse a violation, the search goes on without the keys of each anomaly.
void IsolationChecker::report_violations(const History& history, const ShownAnomaly& first) {
  constexpr size_t kMostAnomalies = 64;  // each costs a judgement of the remaining history
  announce_violation();
  if (violated()) return find(history, first, false, last_return(history));
  History rest;
  const History* judged = &history;
  ShownAnomaly anomaly = first;
  for (size_t count = 0; count < kMostAnomalies; ++count) {
    find(*judged, anomaly, false, evident_at(*judged, anomaly, promised_.level));
    const KeyNames keys = keys_shown(*judged, anomaly);
    if (keys.empty()) return;
    rest = restricted(*judged, EventIndex{UINT64_MAX},
                      [&](std::string_view key) { return !keys.contains(key); });
    judged = &rest;
    const IsolationVerdict verdict = judge_isolation(rest, {.only = promised_.level});
    if (verdict.of(promised_.level) != LevelStatus::kBroken) return;
    anomaly = *verdict.against(promised_.level);
  }
}

void IsolationChecker::find(const History& history, const ShownAnomaly& anomaly, bool excused,
                            EventIndex at) {
  std::vector<Fact> facts;
  for (const ShownTransaction& one : anomaly.shown) {
    facts.push_back(transaction_fact(history, history.entries()[one.entry]));
    facts.back().text = fmt::format("T{}: {}", facts.size(), facts.back().text);
    if (!one.tie.empty()) facts.back().text += "; " + one.tie;
  }
  std::string message = fmt::format("{} ({}): {}", anomaly.name, anomaly.gloss, anomaly.sentence);
  if (!excused) {
    const auto last = std::max_element(
        facts.begin(), facts.end(), [](const Fact& a, const Fact& b) { return a.event < b.event; });
    Contrast contrast{.actual = anomaly.sentence,
                      .expected = std::string(ought(anomaly.kind)),
                      .anomaly = anomaly.sentence};
    if (last != facts.end()) contrast.decided = *last;
    const KeyNames keys = keys_shown(history, anomaly);
    contrast.keys.assign(keys.begin(), keys.end());
    return conclude(CheckStatus::kViolation, std::move(message), std::move(facts), at,
                    std::move(contrast));
  }
  excuse_by(promised_.weakness, CheckStatus::kViolation, message + "; " + promised_.because,
            std::move(facts), at, {.anomaly = anomaly.sentence});
}

}  // namespace seedbed
