// Judges recorded operations by a built-in model or isolation level. The operations are written as
// a history of Jepsen and read back, so that their functions and values mean what they mean there.
#include "sim/history/history.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "sim/check/counterexample/sequential_example.h"
#include "sim/check/isolation/isolation.h"
#include "sim/check/linear/linearizability.h"
#include "sim/check/linear/sequential.h"
#include "sim/check/workloads/transaction_fact.h"
#include "sim/history/formats/format.h"
#include "sim/history/formats/model_words.h"
#include "sim/programs/checks/checks.h"
#include "sim/programs/checks/records_view.h"
#include "sim/programs/records/values.h"
#include "sim/run/scenario.pb.h"
#include "sim/run/suggest.h"

namespace seedbed::programs {
namespace {

constexpr std::string_view kLinearizable = "linearizable";
constexpr std::string_view kSequential = "sequential";

// An invocation or a return.
struct JepsenLine {
  const Fact* fact = nullptr;
  Json event;
};

// Each operation is a process of its own, because a program may have several open at once.
std::vector<JepsenLine> jepsen_lines(const std::vector<RecordedOperation>& operations) {
  std::vector<JepsenLine> lines;
  for (const RecordedOperation& operation : operations) {
    Json event{{"type", "invoke"},
               {"process", &operation - operations.data()},
               {"seedbed/client", number(operation.invoked.node)},
               {"seedbed/keyed", false},
               {"time", nanoseconds(operation.invoked.time)},
               {"f", operation.function},
               {"value", value_from(operation.value)}};
    if (!operation.key.empty()) event["key"] = value_from(operation.key);
    lines.push_back({&operation.invoked, event});
    if (!operation.ended) continue;
    event["type"] = to_string(operation.outcome);
    event["time"] = nanoseconds(operation.ended->time);
    if (operation.result)
      event[operation.outcome == Outcome::kOk ? "value" : "error"] = value_from(*operation.result);
    lines.push_back({&*operation.ended, std::move(event)});
  }
  std::sort(lines.begin(), lines.end(),
            [](const JepsenLine& a, const JepsenLine& b) { return a.fact->event < b.fact->event; });
  return lines;
}

HistoryReading read_jepsen_lines(const std::vector<JepsenLine>& lines) {
  std::string text;
  for (const JepsenLine& line : lines) text += to_line(line.event) + '\n';
  return read_history({.name = "history", .files = {{.name = "history", .bytes = text}}},
                      *find_format("jepsen-json"));
}

// The name of the check must not depend on the run, or the shrinker could not keep it.
std::string check_name(const run::HistoryCheck& settings, const RecordsView& run) {
  if (settings.consistency() == kSequential) return "Sequential";
  if (settings.consistency() == kLinearizable || !settings.model().empty()) return "Linearizable";
  const bool has_transactions =
      std::any_of(run.operations.begin(), run.operations.end(),
                  [](const RecordedOperation& one) { return one.function == kTransaction; });
  return has_transactions || !settings.consistency().empty() ? "Isolated" : "Linearizable";
}

class ModelCheck final : public RecordsCheck {
 public:
  explicit ModelCheck(const Setup& setup)
      : RecordsCheck("History", setup), settings_(setup.scenario->history()) {}

  std::vector<CheckResult> results() const override {
    CheckResult found = result();
    found.name = check_name(settings_, run());
    return {std::move(found)};
  }

  void finish() override {
    if (run().operations.empty()) return;
    lines_ = jepsen_lines(run().operations);
    HistoryReading reading = read_jepsen_lines(lines_);
    if (!reading.history) return refuse_history(reading.findings);
    Convention convention;
    if (settings_.has_initial()) convention.initial = settings_.initial();
    reading.history->set_convention(convention);
    const History history = in_model_words(*std::move(reading.history)).history;
    for (const Entry& entry : history.entries()) {
      line_of_[entry.invoked] = entry.place;
      if (entry.returned_place != 0) line_of_[entry.returned] = entry.returned_place;
    }
    if (check_name(settings_, run()) == "Isolated") return judge_transactions(history);
    const Model* model = settings_.model().empty() ? default_model_for(object_of(history))
                                                   : find_model(settings_.model());
    if (!knows_all(model, history)) return;
    if (settings_.consistency() == kSequential) return judge_sequential(history, *model);
    const CheckOutcome outcome = check_linearizable(history, *model, {.orders = false});
    evaluated(outcome.operations);
    if (outcome.status != CheckStatus::kPass)
      report(outcome.status, outcome.message, outcome.facts, outcome.contrast);
  }

 private:
  const Fact& fact_in_line(uint64_t line) const {
    return *lines_[std::clamp<uint64_t>(line, 1, lines_.size()) - 1].fact;
  }

  void refuse_history(const std::vector<Finding>& findings) {
    const auto fatal = std::find_if(findings.begin(), findings.end(),
                                    [](const Finding& one) { return one.fatal(); });
    const Fact& cause = fact_in_line(fatal->place);
    conclude(CheckStatus::kInconclusive,
             fmt::format("{} recorded {}, which no model can read",
                         run().name_with_role(cause.node), fatal->found),
             {cause}, cause.event, {.expected = fatal->expected});
  }

  // Concludes the check if it returns false.
  template <class IsKnown>
  bool all_are(const History& history, const std::string& otherwise, IsKnown is_known) {
    for (const Entry& entry : history.entries()) {
      if (is_known(entry)) continue;
      const Fact& cause = fact_in_line(entry.ok() ? entry.returned_place : entry.place);
      conclude(CheckStatus::kInconclusive, fmt::format("{}: {}", otherwise, cause.text), {cause},
               cause.event);
      return false;
    }
    return true;
  }

  bool knows_all(const Model* model, const History& history) {
    if (model == nullptr) {
      conclude(CheckStatus::kInconclusive,
               "no built-in model fits the recorded functions: use those of a model (seedbed list "
               "models), or a checker of your own");
      return false;
    }
    return all_are(history, fmt::format("the model {} does not know this operation", model->name),
                   [&](const Entry& entry) {
                     return model->knows({&history, entry, entry.ok() ? &entry.response : nullptr});
                   });
  }

  void judge_sequential(const History& history, const Model& model) {
    const SequentialOutcome outcome = check_sequential(history, model);
    evaluated(outcome.operations);
    if (outcome.status == CheckStatus::kInconclusive) return conclude(outcome.status, outcome.why);
    if (outcome.status == CheckStatus::kPass) return;
    const SequentialExample example = sequential_example(history, model);
    std::vector<Fact> facts;
    for (const Entry& entry : history.entries()) {
      if (std::any_of(example.kept.begin(), example.kept.end(),
                      [&](const auto& kept) { return kept.id == entry.id; }))
        facts.push_back(
            entry_fact(entry, to_string(history, entry) + ' ' + describe(history, entry)));
    }
    report(outcome.status, example.message, std::move(facts), {});
  }

  void judge_transactions(const History& history) {
    if (!all_are(history, "an isolation level judges only transactions, and this is none",
                 [](const Entry& entry) { return entry.is_transaction(); }))
      return;
    const IsolationLevel level = settings_.consistency().empty()
                                     ? IsolationLevel::kStrictSerializable
                                     : find_level(settings_.consistency())->level;
    const IsolationVerdict verdict = judge_isolation(history, {.only = level});
    evaluated(verdict.evaluated);
    if (verdict.of(level) == LevelStatus::kKept) return;
    if (verdict.of(level) == LevelStatus::kUndecided)
      return conclude(CheckStatus::kInconclusive, verdict.why_undecided);
    const ShownAnomaly& anomaly = *verdict.against(level);
    std::vector<Fact> facts;
    for (const ShownTransaction& one : anomaly.shown) {
      Fact& shown = facts.emplace_back(transaction_fact(history, history.entries()[one.entry]));
      shown.text = fmt::format("T{}: {}{}{}", facts.size(), shown.text, one.tie.empty() ? "" : "; ",
                               one.tie);
    }
    report(CheckStatus::kViolation,
           fmt::format("{} ({}): {}", anomaly.name, anomaly.gloss, anomaly.sentence),
           std::move(facts), {});
  }

  // The facts have the event numbers of the history, and get those of the run.
  void report(CheckStatus status, std::string message, std::vector<Fact> facts, Contrast contrast) {
    const auto renumber = [&](Fact& fact) {
      const auto line = line_of_.find(fact.event);
      fact.event = line == line_of_.end() ? kNoEvent : fact_in_line(line->second).event;
    };
    EventIndex noticed = kNoEvent;
    for (Fact& fact : facts) {
      renumber(fact);
      noticed = std::max(noticed, fact.event);
    }
    if (contrast.decided) renumber(*contrast.decided);
    conclude(status, std::move(message), std::move(facts), noticed, std::move(contrast));
  }

  const run::HistoryCheck& settings_;
  std::vector<JepsenLine> lines_;
  std::map<EventIndex, uint64_t> line_of_;  // from 1, by the event number in the history
};

}  // namespace

std::unique_ptr<Checker> make_history_check(const Setup& setup) {
  return setup.scenario->has_history() ? std::make_unique<ModelCheck>(setup) : nullptr;
}

std::optional<Objection> objection_to_history(const run::Scenario& data) {
  const run::HistoryCheck& settings = data.history();
  if (!settings.model().empty() && find_model(settings.model()) == nullptr) {
    std::vector<std::string> names;
    for (const Model* model : models()) names.emplace_back(model->name);
    return Objection{"history.model",
                     unknown_name("model", settings.model(), names, "seedbed list models")};
  }
  const std::string& consistency = settings.consistency();
  if (consistency.empty() || consistency == kLinearizable || consistency == kSequential)
    return std::nullopt;
  if (find_level(consistency) == nullptr) {
    return Objection{"history.consistency",
                     fmt::format("history.consistency: '{}' is not linearizable, sequential or an "
                                 "isolation level (seedbed list levels)",
                                 consistency)};
  }
  if (settings.model().empty()) return std::nullopt;
  return Objection{"history.model", "an isolation level judges transactions: leave the model out"};
}

}  // namespace seedbed::programs
