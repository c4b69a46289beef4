#include "sim/check/transactions/isolation_checker.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/check/transactions/rewritten_lists.h"
#include "sim/check/transactions/transaction_fact.h"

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
    case AnomalyKind::kThinAirRead: return "a value that somebody wrote";
    case AnomalyKind::kDuplicateElements: return "each element once";
    case AnomalyKind::kAbortedRead: return "nothing of a transaction that failed";
    case AnomalyKind::kIntermediateRead: return "the last value that the other one wrote there";
    case AnomalyKind::kFutureRead: return "what stood there before it wrote itself";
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
  if (promised_.level == kStrongest) return find(history, *shown, false);
  if (const ShownAnomaly* anomaly = invented(strict)) return find(history, *anomaly, false);
  const History rewritten = promised_.lists_are_rewritten ? lists_as_registers(history) : History();
  const History& judged = promised_.lists_are_rewritten ? rewritten : history;
  const IsolationVerdict own = judge_isolation(judged, {.only = promised_.level});
  if (own.of(promised_.level) == LevelStatus::kBroken) {
    return find(judged, *own.against(promised_.level), false);
  }
  if (own.of(promised_.level) == LevelStatus::kUndecided) {
    return conclude(CheckStatus::kInconclusive, own.why_undecided);
  }
  if (!promised_.permitted_passes) find(history, *shown, true);
}

void IsolationChecker::find(const History& history, const ShownAnomaly& anomaly, bool excused) {
  std::vector<Fact> facts;
  for (const ShownTransaction& one : anomaly.shown) {
    facts.push_back(transaction_fact(history, history.entries()[one.entry]));
    facts.back().text = fmt::format("T{}: {}", facts.size(), facts.back().text);
    if (!one.tie.empty()) facts.back().text += "; " + one.tie;
  }
  std::string message = fmt::format("{} ({}): {}", anomaly.name, anomaly.gloss, anomaly.sentence);
  const EventIndex at = last_return(history);
  if (!excused) {
    const auto last = std::max_element(
        facts.begin(), facts.end(), [](const Fact& a, const Fact& b) { return a.event < b.event; });
    Contrast contrast{.actual = anomaly.sentence, .expected = std::string(ought(anomaly.kind))};
    if (last != facts.end()) contrast.decided = *last;
    return conclude(CheckStatus::kViolation, std::move(message), std::move(facts), at,
                    std::move(contrast));
  }
  excuse_by(promised_.weakness, CheckStatus::kViolation, message + "; " + promised_.because,
            std::move(facts), at);
}

}  // namespace seedbed
