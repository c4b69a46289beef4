// A check for each `always` and `unreachable` of the programs, and a goal for what they must reach.
#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "sim/check/payload.h"
#include "sim/programs/checks/checks.h"
#include "sim/programs/checks/records_view.h"
#include "sim/programs/records/records.pb.h"

namespace seedbed::programs {
namespace {

class AssertionsCheck final : public RecordsCheck {
 public:
  explicit AssertionsCheck(const Setup& setup) : RecordsCheck("Assertions", setup) {}

  EventKinds interests() const override { return EventKinds(EventKind::kProbe); }
  bool needs(Topic topic) const override { return is_about<wire::Assertion>(topic); }

  void on_event(const TraceEvent& event) override {
    const auto* assertion = payload_as<wire::Assertion>(event);
    if (assertion == nullptr) return;
    const std::string& name = assertion->name();
    const uint64_t held = assertion->holds() ? 1 : 0;
    switch (assertion->kind()) {
      case wire::Assertion::SOMETIMES: goals_["sometimes: " + name] += held; return;
      case wire::Assertion::REACHABLE: goals_["reachable: " + name] += held; return;
      case wire::Assertion::ALWAYS:
        if (!assertion->is_declaration()) return evaluate(event, *assertion);
        declared_.emplace("always: " + name, name);
        return;
      default: return evaluate(event, *assertion);
    }
  }

  // The assertion that failed first comes first, because it is nearest to the mistake.
  std::vector<CheckResult> results() const override {
    std::vector<CheckResult> all;
    all.reserve(checks_.size());
    for (const auto& entry : checks_) all.push_back(entry.second);
    std::stable_sort(all.begin(), all.end(),
                     [](const CheckResult& a, const CheckResult& b) { return a.event < b.event; });
    return all;
  }

  std::vector<std::pair<std::string, uint64_t>> goals() const override {
    std::vector<std::pair<std::string, uint64_t>> all(goals_.begin(), goals_.end());
    for (const auto& [goal, name] : declared_)
      all.emplace_back(goal, checks_.contains(name) ? checks_.at(name).evaluated : 0);
    return all;
  }

 private:
  // A declared `unreachable` has been evaluated: the run did not reach it.
  void evaluate(const TraceEvent& event, const wire::Assertion& assertion) {
    const auto [entry, is_new] = checks_.try_emplace(assertion.name());
    CheckResult& check = entry->second;
    if (is_new) check = {.name = assertion.name(), .status = CheckStatus::kPass};
    ++check.evaluated;
    if (assertion.holds() || assertion.is_declaration() || check.status != CheckStatus::kPass)
      return;
    const bool is_always = assertion.kind() == wire::Assertion::ALWAYS;
    const std::string where = assertion.place().empty() ? "" : " at " + assertion.place();
    const std::string details = assertion.details().empty() ? "" : ": " + assertion.details();
    const std::string verb = is_always ? "found it false" : "reached it";
    check.status = CheckStatus::kViolation;
    check.message =
        fmt::format("{} {}{}{}", run().name_with_role(event.node), verb, where, details);
    check.event = event.index;
    check.facts = {
        fact(event, fmt::format("{} `{}`", is_always ? "fails" : "reaches", assertion.name()))};
    check.contrast.decided = check.facts.front();
    check.contrast.diagnosis = {is_always ? Cause::kAssertion : Cause::kUnreachable,
                                run().role(event.node), assertion.place(), assertion.details()};
  }

  std::map<std::string, CheckResult> checks_;    // by name
  std::map<std::string, uint64_t> goals_;        // how often each was met
  std::map<std::string, std::string> declared_;  // the name of each declared `always`, by its goal
};

}  // namespace

std::unique_ptr<Checker> make_assertions_check(const Setup& setup) {
  return std::make_unique<AssertionsCheck>(setup);
}

}  // namespace seedbed::programs
