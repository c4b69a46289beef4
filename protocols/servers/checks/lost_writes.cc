#include "protocols/servers/checks/lost_writes.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "protocols/servers/servers.pb.h"
#include "sim/history/formats/service_words.h"
#include "sim/programs/checks/checks.h"
#include "sim/programs/checks/records_view.h"
#include "sim/programs/records/values.h"
#include "sim/run/plan/nodes.h"
#include "sim/run/scenario.pb.h"

namespace seedbed::servers {
namespace {

using programs::Json;
using programs::RecordedOperation;
using Operations = std::vector<RecordedOperation>;

// The time around one fault in which acknowledged writes may be lost.
struct LossWindow {
  const wire::LostWrites* declared = nullptr;
  uint64_t fault_id = 0;
  Fact fault;
  Time begin{};
  Time end{};  // kNever while the fault lasts
};

// True if `word` is in `text`, and is not part of a longer name.
bool has_word(std::string_view text, std::string_view word) {
  constexpr std::string_view kNameCharacters = "abcdefghijklmnopqrstuvwxyz0123456789_";
  while (!text.empty()) {
    const size_t length = std::min(text.size(), text.find_first_not_of(kNameCharacters));
    if (text.substr(0, length) == word) return true;
    text.remove_prefix(std::min(text.size(), length + 1));
  }
  return false;
}

CheckResult judge_operations(const Setup& setup, Operations operations) {
  Setup own = setup;
  own.views = std::make_shared<SharedViews>();
  own.views->get<programs::RecordsView>(own)->operations = std::move(operations);
  const std::unique_ptr<Checker> checker = programs::make_history_check(own);
  checker->finish();
  return checker->result();
}

void make_unknown(RecordedOperation& operation) {
  operation.outcome = Outcome::kInfo;
  operation.result.reset();
}

Operations operations_before(const Operations& operations, EventIndex event) {
  Operations earlier;
  for (const RecordedOperation& operation : operations) {
    if (operation.invoked.event > event) break;
    RecordedOperation& copy = earlier.emplace_back(operation);
    if (copy.ended && copy.ended->event > event) make_unknown(copy);
  }
  return earlier;
}

// The values that operations have written, or may have written.
class WrittenValues {
 public:
  explicit WrittenValues(const run::HistoryCheck& settings) : settings_(settings) {}

  void add(const RecordedOperation& operation) {
    if (operation.outcome == Outcome::kFail) return;
    const Json value = programs::value_from(operation.value);
    if (service_of(operation.function)) {
      for (const Json& subject : subjects_in(value)) values_[operation.key].insert(subject);
    } else if (operation.function == "txn") {
      for (const Json& step : value) {
        if (is_step(step) && step[0] != "r") values_[programs::text_of(step[1])].insert(step[2]);
      }
    } else if (operation.function != "read") {
      values_[operation.key].insert(is_cas(operation, value) ? value[1] : value);
      const double amount = value.is_number() ? value.get<double>() : 1;
      const double change = operation.function.starts_with("dec") ? -amount : amount;
      (change < 0 ? ranges_[operation.key].first : ranges_[operation.key].second) += change;
    }
  }

  // True if all that the ok `operation` saw has been added.
  bool explain(const RecordedOperation& operation) {
    const auto& ignored = settings_.ignore();
    if (std::count(ignored.begin(), ignored.end(), operation.function) > 0) return true;
    const Json value = programs::value_from(operation.value);
    if (is_cas(operation, value)) return has(operation.key, value[0]);
    const Json result = programs::value_from(operation.result.value_or(""));
    if (service_of(operation.function)) {
      const std::vector<Json> seen = subjects_in(result);
      return std::all_of(seen.begin(), seen.end(),
                         [&](const Json& subject) { return has(operation.key, subject); });
    }
    if (operation.function != "txn") return has(operation.key, result);
    return std::all_of(result.begin(), result.end(), [&](const Json& step) {
      return is_step(step) && has(programs::text_of(step[1]), step[2]);
    });
  }

 private:
  // The messages, holders and jobs in a value or result of a service model.
  static std::vector<Json> subjects_in(const Json& fields) {
    std::vector<Json> subjects;
    if (!fields.is_object()) return subjects;
    for (const char* name : {"message", "holder", "job"})
      subjects.push_back(fields.value(name, Json()));
    for (const Json& job : fields.value("jobs", Json())) subjects.push_back(job);
    for (const Json& event : fields.value("events", Json())) {
      if (event.is_array() && event.size() == 2) subjects.push_back(event[1]);
    }
    return subjects;
  }

  static bool is_step(const Json& step) { return step.is_array() && step.size() == 3; }
  static bool is_cas(const RecordedOperation& operation, const Json& value) {
    return operation.function == "cas" && value.is_array() && value.size() == 2;
  }

  bool has(const std::string& key, const Json& seen) {
    const Json initial = programs::value_from(settings_.initial());
    const std::set<Json>& values = values_[key];
    if (seen.is_null() || seen == initial) return true;
    if (settings_.model() == "counter" && seen.is_number()) {
      const double change = seen.get<double>() - (initial.is_number() ? initial.get<double>() : 0);
      return change >= ranges_[key].first && change <= ranges_[key].second;
    }
    return values.contains(seen) ||
           (seen.is_array() && std::all_of(seen.begin(), seen.end(), [&](const Json& element) {
              return values.contains(element);
            }));
  }

  const run::HistoryCheck& settings_;
  std::map<std::string, std::set<Json>> values_;  // by key
  std::map<std::string, std::pair<double, double>>
      ranges_;  // the sums of decrements and increments
};

class HistoryWithLosses final : public programs::RecordsCheck {
 public:
  explicit HistoryWithLosses(const Setup& setup)
      : RecordsCheck("History", setup), strict_(programs::make_history_check(setup)) {}

  void on_event(const TraceEvent& event) override {
    RecordsCheck::on_event(event);
    if (event.kind == EventKind::kFaultBegin) open_windows(event);
    if (event.kind != EventKind::kFaultEnd) return;
    for (LossWindow& window : windows_) {
      if (window.fault_id == event.id && window.end == kNever)
        window.end = event.time + std::chrono::milliseconds(window.declared->after_ms());
    }
  }

  void finish() override {
    strict_->finish();
    CheckResult found = strict_->result();
    evaluated(found.evaluated);
    if (found.status == CheckStatus::kPass) return;
    if (found.status == CheckStatus::kViolation && !windows_.empty()) return classify(found);
    adopt(std::move(found), "");
  }

  std::vector<CheckResult> results() const override {
    CheckResult found = result();
    found.name = strict_->results().front().name;
    return {std::move(found)};
  }

  std::vector<std::pair<std::string, uint64_t>> goals() const override { return strict_->goals(); }

 private:
  void open_windows(const TraceEvent& event) {
    const Setup& setup = run().setup();
    for (const wire::LostWrites& loss : setup.options_as<wire::Options>().lost_writes()) {
      const std::vector<std::string> nodes = nodes_by_role(setup)[loss.role()];
      const auto is_struck = [&](const std::string& node) {
        return node == name_in_run(setup, event.node) || has_word(event.bytes, node);
      };
      if (std::find(loss.fault().begin(), loss.fault().end(), event.name) == loss.fault().end() ||
          (!loss.role().empty() && std::none_of(nodes.begin(), nodes.end(), is_struck)))
        continue;
      windows_.push_back({.declared = &loss,
                          .fault_id = event.id,
                          .fault = fact(event, std::string(event.name)),
                          .begin = event.time - std::chrono::milliseconds(loss.before_ms()),
                          .end = loss.has_after_ms() ? kNever : event.time});
    }
  }

  // The first window that the operation overlaps; null if there is none, or it did not end ok.
  const LossWindow* window_of(const RecordedOperation& operation) const {
    if (operation.outcome != Outcome::kOk) return nullptr;
    for (const LossWindow& window : windows_) {
      if (operation.ended->time >= window.begin && operation.invoked.time <= window.end)
        return &window;
    }
    return nullptr;
  }

  const RecordedOperation* first_invention() const {
    std::vector<const RecordedOperation*> doubted;
    for (const RecordedOperation& operation : run().operations) {
      if (window_of(operation) != nullptr) doubted.push_back(&operation);
    }
    std::sort(doubted.begin(), doubted.end(),
              [](const auto* a, const auto* b) { return a->ended->event < b->ended->event; });
    WrittenValues written(run().setup().scenario->history());
    auto next = run().operations.begin();
    for (const RecordedOperation* operation : doubted) {
      for (; next != run().operations.end() && next->invoked.event < operation->ended->event;
           ++next)
        written.add(*next);
      if (!written.explain(*operation)) return operation;
    }
    return nullptr;
  }

  void classify(CheckResult& found) {
    const Setup& setup = run().setup();
    CheckResult before =
        judge_operations(setup, operations_before(run().operations, windows_.front().fault.event));
    if (before.status == CheckStatus::kViolation)
      return adopt(std::move(before), "; no fault that may lose writes had begun");
    if (const RecordedOperation* invention = first_invention()) {
      const Fact& seen = *invention->ended;
      return conclude(CheckStatus::kViolation,
                      fmt::format("{} saw a value that no client had written: {}",
                                  run().name_with_role(seen.node), seen.text),
                      {invention->invoked, seen}, seen.event);
    }
    Operations relaxed = run().operations;
    for (RecordedOperation& operation : relaxed) {
      if (window_of(operation) != nullptr) make_unknown(operation);
    }
    CheckResult rest = judge_operations(setup, std::move(relaxed));
    if (rest.status == CheckStatus::kViolation)
      return adopt(std::move(rest), "; the declared loss of writes does not explain that");
    if (rest.status == CheckStatus::kInconclusive && rest.evaluated > 0)
      return adopt(std::move(rest),
                   "; so it is open whether the declared loss explains the history");
    excuse(found);
  }

  void excuse(CheckResult& found) {
    // The first fact is as a rule the lost write. If no window has it, the latest fault is named.
    const LossWindow* cause = &windows_.front();
    for (const LossWindow& window : windows_) {
      if (window.fault.event >= found.event) break;
      cause = &window;
      if (!found.facts.empty() && found.facts.front().time >= window.begin &&
          found.facts.front().time <= window.end)
        break;
    }
    const std::string& source = cause->declared->source();
    excuse_by(kLostWritesWeakness, CheckStatus::kViolation,
              fmt::format("{}; losing writes that were acknowledged around a {} explains that{}",
                          found.message, cause->fault.text,
                          source.empty() ? "" : " (" + programs::clean_name(source) + ")"),
              std::move(found.facts), found.event, std::move(found.contrast));
  }

  void adopt(CheckResult found, std::string_view remark) {
    if (found.message.empty()) return;
    conclude(found.status, found.message.append(remark), std::move(found.facts), found.event,
             std::move(found.contrast));
  }

  std::unique_ptr<Checker> strict_;
  std::vector<LossWindow> windows_;  // in the order of their faults
};

}  // namespace

std::unique_ptr<Checker> make_history_check_with_losses(const Setup& setup) {
  if (setup.options_as<wire::Options>().lost_writes().empty())
    return programs::make_history_check(setup);
  return std::make_unique<HistoryWithLosses>(setup);
}

}  // namespace seedbed::servers
