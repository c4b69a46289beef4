#include "tools/cli/check/isolation.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/check/counterexample/contradiction.h"
#include "sim/check/isolation/proof/legal_reads.h"
#include "sim/check/isolation/proof/proof_text.h"
#include "sim/check/isolation/written_again.h"
#include "sim/core/join.h"

namespace seedbed {
namespace {

constexpr size_t kMostShownTransactions = 12;

std::string levels_text(const IsolationVerdict& verdict) {
  const std::string kept = to_string(verdict.kept());
  const std::string broken = to_string(verdict.broken());
  const bool none = verdict.of(IsolationLevel::kReadUncommitted) == LevelStatus::kBroken;
  std::string text = none           ? "keeps none"
                     : kept.empty() ? "none is known to be kept"
                                    : "keeps " + kept;
  if (kept.find(',') == std::string::npos && !kept.empty()) text += ", and all that it implies";
  if (!broken.empty()) text += "; breaks " + broken + ", and all that imply it";
  return text;
}

// With register writes, each isolation level needs a separate search.
bool is_too_large_for_all_levels(const History& history) {
  const std::vector<Step>& steps = history.parts().steps;
  return history.size() > kLargeHistory &&
         std::any_of(steps.begin(), steps.end(),
                     [](const Step& step) { return step.kind == StepKind::kWrite; });
}

std::string transaction_text(const History& history, const Entry& entry) {
  const bool known = number(entry.client) < 1u << 31;  // files need not name processes
  std::string text = known ? fmt::format("c{} ", number(entry.client)) : "";
  text += to_string(history, entry);
  if (!entry.ok()) text += ' ' + describe(history, entry);
  if (history.order() == Order::kRealTime) text += ", began at " + began_at(history, entry);
  return text;
}

void add_reasons(Page* page, const ShownAnomaly& anomaly) {
  if (anomaly.shown.empty() || anomaly.shown.front().tie.empty()) {
    page->item("  because", anomaly.sentence);
    for (const std::string& step : anomaly.proof) page->item("", step);
    return;
  }
  if (!anomaly.proof.empty()) {
    for (const std::string& step : anomaly.proof) {
      page->item(&step == &anomaly.proof.front() ? "  because" : "", step);
    }
    return;
  }
  if (anomaly.shown.size() <= 3) {
    page->item("  because", anomaly.sentence);
    return;
  }
  for (size_t i = 0; i < anomaly.shown.size() && i < kMostShownTransactions; ++i) {
    page->item(i == 0 ? "  because" : "", anomaly.shown[i].tie);
  }
}

void add_anomaly(Page* page, const History& history, const ShownAnomaly& anomaly) {
  std::string text = fmt::format("{} ({}), which {} forbids", anomaly.name, anomaly.gloss,
                                 to_string(anomaly.refutes));
  if (anomaly.count > 1) text += fmt::format("; one of {}", count_text(anomaly.count));
  page->blank();
  page->item("anomaly", text);
  for (size_t i = 0; i < anomaly.shown.size() && i < kMostShownTransactions; ++i) {
    const Entry& entry = history.entries()[anomaly.shown[i].entry];
    page->item(fmt::format("  T{}", i + 1), transaction_text(history, entry));
  }
  if (anomaly.shown.size() > kMostShownTransactions) {
    page->item("", fmt::format("and {} more, which --json has",
                               anomaly.shown.size() - kMostShownTransactions));
  }
  for (size_t i = 0; i < anomaly.also.size(); ++i) {
    page->item(fmt::format("  T{}", anomaly.shown.size() + i + 1),
               transaction_text(history, history.entries()[anomaly.also[i]]));
  }
  add_reasons(page, anomaly);
  if (!anomaly.legal.empty()) {
    page->item("  legal", join_with(anomaly.legal, ", or "));
  }
}

Json anomaly_json(const History& history, const ShownAnomaly& anomaly) {
  Json transactions = Json::array();
  for (const ShownTransaction& one : anomaly.shown) {
    const Entry& entry = history.entries()[one.entry];
    transactions.push_back({{"id", entry.id},
                            {"client", number(entry.client)},
                            {"transaction", to_string(history, entry)},
                            {"edge", one.edge},
                            {"tie", one.tie},
                            {"invoked_ns", nanoseconds(entry.invoked_at)},
                            {"place", history.place_of(entry)}});
  }
  return {{"name", anomaly.name},        {"gloss", anomaly.gloss},
          {"message", anomaly.sentence}, {"refutes", to_string(anomaly.refutes)},
          {"count", anomaly.count},      {"transactions", transactions},
          {"legal", anomaly.legal},      {"proof", anomaly.proof}};
}

Json json_of(const History& history, const IsolationVerdict& verdict, const LevelInfo& asked,
             std::string_view said, const std::string& message) {
  constexpr std::string_view kNames[] = {"kept", "broken", "undecided"};
  Json levels = Json::object();
  for (const LevelInfo& level : isolation_levels()) {
    levels[std::string(level.name)] = kNames[static_cast<size_t>(verdict.of(level.level))];
  }
  Json anomalies = Json::array();
  for (const ShownAnomaly& anomaly : verdict.anomalies) {
    anomalies.push_back(anomaly_json(history, anomaly));
  }
  return {
      {"consistency", asked.name},    {"model", nullptr},       {"evaluated", verdict.evaluated},
      {"left_out", verdict.left_out}, {"verdict", said},        {"message", message},
      {"facts", Json::array()},       {"algorithm", "order"},   {"counterexample", nullptr},
      {"witness", Json::array()},     {"certificate", nullptr}, {"levels", levels},
      {"anomalies", anomalies}};
}

}  // namespace

const LevelInfo* level_asked(const History& history, const std::optional<std::string>& name) {
  const bool sessions = history.order() == Order::kSessions;
  const LevelInfo* level = nullptr;
  if (!name || *name == "linearizable") {
    level =
        &info_of(sessions ? IsolationLevel::kSerializable : IsolationLevel::kStrictSerializable);
  } else if (*name == "sequential") {
    level = &info_of(IsolationLevel::kStrongSessionSerializable);
  } else {
    level = find_level(*name);
  }
  if (level == nullptr || !sessions || level->along != Along::kNothing) return level;
  if (name && has_returns_only(history) && *name != "linearizable") return level;  // as in Elle
  // AWDIT, Plume and dbcop call this read committed.
  const Strength strength = level->strength == Strength::kReadCommitted
                                ? Strength::kMonotonicAtomicView
                                : level->strength;
  for (const LevelInfo& other : isolation_levels()) {
    if (other.strength == strength && other.along == Along::kSessions) return &other;
  }
  return level;
}

LevelsOpinion tell_levels(const History& history, const LevelInfo& asked, IsolationVerdict verdict,
                          const std::string& message, bool only) {
  WeakOpinion opinion;
  const bool refuted = verdict.against(asked.level) != nullptr;
  const LevelStatus status = refuted ? LevelStatus::kBroken : verdict.of(asked.level);
  if (status == LevelStatus::kKept && message.empty()) {
    opinion.verdict = "pass";
    opinion.code = kExitExpected;
  } else if (status == LevelStatus::kBroken) {
    opinion.verdict = "violation";
    opinion.code = kExitFinding;
  }
  opinion.json = json_of(history, verdict, asked, opinion.verdict, message);
  const bool transactions = !history.parts().steps.empty();
  if (!message.empty() && !refuted) opinion.page.item("because", message);
  for (const ShownAnomaly& anomaly : verdict.anomalies) {
    add_anomaly(&opinion.page, history, anomaly);
  }
  opinion.page.item("judged", fmt::format("{} of {}: {}", asked.name,
                                          count_text(verdict.evaluated,
                                                     transactions ? "transaction" : "operation"),
                                          asked.promise));
  if (verdict.evaluated > 0 && !only) {
    opinion.page.item("levels", levels_text(verdict));
    if (status != LevelStatus::kKept && is_too_large_for_all_levels(history)) {
      opinion.page.item("", "in a history of this size, --consistency LEVEL decides another level");
    }
  }
  return {.said = std::move(opinion), .verdict = std::move(verdict)};
}

LevelsOpinion judge_levels(const History& history, const LevelInfo& asked,
                           const IsolationOptions& options) {
  IsolationOptions bounded = options;
  if (!bounded.only && is_too_large_for_all_levels(history)) bounded.only = asked.level;
  IsolationVerdict verdict = judge_isolation(history, bounded);
  find_legal_reads(history, &verdict);
  find_reasons(history, &verdict);
  std::string message;
  const LevelStatus status = verdict.of(asked.level);
  if (verdict.evaluated == 0) {
    message = "no transaction is known to have happened: nothing was judged";
  } else if (status == LevelStatus::kKept && verdict.left_out > 0) {
    message = fmt::format(
        "nothing contradicts it, but {} could not be judged: steps other than reads, writes and "
        "appends, or elements that too many transactions appended",
        verdict.left_out == 1 ? "1 step or list element"
                              : count_text(verdict.left_out) + " steps or list elements");
  } else if (status == LevelStatus::kBroken) {
    const ShownAnomaly* against = verdict.against(asked.level);
    if (against != nullptr) {
      message = fmt::format("{} ({}): {}", against->name, against->gloss, against->sentence);
    }
  } else if (status == LevelStatus::kUndecided) {
    message = verdict.why_undecided;
  }
  return tell_levels(history, asked, std::move(verdict), message, options.only.has_value());
}

}  // namespace seedbed
