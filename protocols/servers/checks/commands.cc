#include "protocols/servers/checks/commands.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "protocols/servers/composer/composer.pb.h"
#include "protocols/servers/composer/words.h"
#include "sim/check/payload.h"
#include "sim/core/limits.h"
#include "sim/run/plan/phases.h"
#include "sim/run/roles/composer_role.h"

namespace seedbed::servers {
namespace {

// The executions of commands in one run.
class CommandsView {
 public:
  struct Running {
    std::string name;
    Fact start;
  };

  static EventKinds interests(EventKinds others = {}) {
    using enum EventKind;
    return others.with(kProbe).with(kStart).with(kOutside).with(kEnd);
  }

  // Processes `event`, unless it is the same as in the previous call.
  void follow(const TraceEvent& event) {
    if (std::exchange(followed_, event.index) == event.index) return;
    if (const auto* list = payload_as<wire::CommandList>(event)) {
      composer_ = event.node;
      for (const std::string& name : list->name()) successes.emplace(name, 0);
    } else if (const auto* start = payload_as<wire::CommandStart>(event)) {
      running[start->turn()] = {start->name(), fact(event, in_words(*start))};
    } else if (const auto* end = payload_as<wire::CommandEnd>(event)) {
      const auto ended = running.extract(end->turn());
      if (ended && end->outcome() != wire::CommandEnd::KILLED)
        judge(ended.mapped().start, event, *end);
    } else if (event.kind == EventKind::kEnd) {
      run_end = static_cast<RunEnd>(event.value);
    } else if (event.kind == EventKind::kStart && event.node == composer_) {
      running.clear();  // a crash has killed them
    } else if (event.kind == EventKind::kOutside && event.node == composer_) {
      is_cut_off = true;
    }
  }

  std::map<uint64_t, Running> running;        // by turn
  std::map<std::string, CheckResult> checks;  // of the commands that ended by themselves
  std::map<std::string, uint64_t> successes;  // of all commands
  uint64_t ended_turns = 0;                   // commands other than first_ that ended by themselves
  bool is_cut_off = false;                    // the composer, permanently
  RunEnd run_end = RunEnd::kRunning;

 private:
  void judge(const Fact& start, const TraceEvent& event, const wire::CommandEnd& end) {
    const auto [entry, is_new] = checks.try_emplace(end.name());
    CheckResult& check = entry->second;
    if (is_new) check = {.name = end.name(), .status = CheckStatus::kPass};
    ++check.evaluated;
    if (end.turn() != 0) ++ended_turns;
    if (end.outcome() == wire::CommandEnd::SUCCEEDED) {
      ++successes[end.name()];
    } else if (check.status == CheckStatus::kPass) {
      check.status = CheckStatus::kViolation;
      check.message = fmt::format("the command {}{}", end.status(), end.output());
      check.event = event.index;
      check.facts = {start, fact(event, in_words(end))};
      check.contrast = {.expected = "exit status 0", .decided = check.facts.back()};
    }
  }

  NodeId composer_ = kWorld;
  EventIndex followed_ = kNoEvent;
};

class CommandsCheck final : public Checker {
 public:
  explicit CommandsCheck(const Setup& setup)
      : Checker("Commands"), view_(setup.views->get<CommandsView>()) {}

  EventKinds interests() const override { return CommandsView::interests(); }
  void on_event(const TraceEvent& event) override { view_->follow(event); }

  // The command that failed first comes first, because it is nearest to the mistake.
  std::vector<CheckResult> results() const override {
    std::vector<CheckResult> all;
    all.reserve(view_->checks.size());
    for (const auto& entry : view_->checks) all.push_back(entry.second);
    std::stable_sort(all.begin(), all.end(),
                     [](const CheckResult& a, const CheckResult& b) { return a.event < b.event; });
    return all;
  }

  std::vector<std::pair<std::string, uint64_t>> goals() const override {
    std::vector<std::pair<std::string, uint64_t>> all;
    all.reserve(view_->successes.size());
    for (const auto& [name, count] : view_->successes)
      all.emplace_back(fmt::format("sometimes: {} exits with 0", name), count);
    return all;
  }

 private:
  std::shared_ptr<CommandsView> view_;
};

// Returns what is wrong with the commands of a run that has ended.
using CommandsRule = std::optional<CheckResult> (*)(const CommandsView& view, const Setup& setup);

std::optional<CheckResult> find_unended_command(const CommandsView& view, const Setup& setup) {
  const bool ran_out = view.run_end == RunEnd::kTimeLimit || view.run_end == RunEnd::kIdle;
  if (!ran_out || view.running.empty() || view.is_cut_off) return std::nullopt;
  const CommandsView::Running& oldest = view.running.begin()->second;
  return CheckResult{
      .status = CheckStatus::kLiveness,
      .message = fmt::format("{} had not ended {} ms after the faults", oldest.name,
                             finish_bound(*setup.scenario) / 1ms),
      .facts = {oldest.start},
      .contrast = {.expected = "a command that exits; a long one needs a larger limits.finish_ms"},
      .event = oldest.start.event};
}

std::optional<CheckResult> find_no_work(const CommandsView& view, const Setup& /*setup*/) {
  if (view.ended_turns > 0) return std::nullopt;
  return CheckResult{.status = CheckStatus::kInconclusive,
                     .message = "no command of the template, apart from first_, ran to its end",
                     .event = kNoEvent};
}

// Reports the finding of a rule about commands, or else the result of a check of records.
class WithCommandsRule final : public Checker {
 public:
  WithCommandsRule(std::unique_ptr<Checker> inner, CommandsRule rule, const Setup& setup)
      : Checker(inner->name()),
        inner_(std::move(inner)),
        inner_interests_(inner_->interests()),
        rule_(rule),
        setup_(setup),
        view_(setup.views->get<CommandsView>()) {}

  EventKinds interests() const override { return CommandsView::interests(inner_interests_); }

  void on_event(const TraceEvent& event) override {
    view_->follow(event);
    if (inner_interests_.contains(event.kind)) inner_->on_event(event);
  }

  void finish() override {
    inner_->finish();
    const CheckResult inner = inner_->result();
    evaluated(inner.evaluated);
    const CheckResult found = rule_(*view_, setup_).value_or(inner);
    if (found.status != CheckStatus::kPass)
      conclude(found.status, found.message, found.facts, found.event, found.contrast);
  }

 private:
  std::unique_ptr<Checker> inner_;
  EventKinds inner_interests_;
  CommandsRule rule_;
  const Setup& setup_;
  std::shared_ptr<CommandsView> view_;
};

void add_rule(CheckSpec& spec, CommandsRule rule) {
  spec.make = [make = spec.make, rule](const Setup& setup) -> std::unique_ptr<Checker> {
    if (!has_composer(setup)) return make(setup);
    return std::make_unique<WithCommandsRule>(make(setup), rule, setup);
  };
}

std::unique_ptr<Checker> make_commands_check(const Setup& setup) {
  return has_composer(setup) ? std::make_unique<CommandsCheck>(setup) : nullptr;
}

}  // namespace

void add_template_checks(std::vector<CheckSpec>& specs) {
  for (CheckSpec& spec : specs) {
    if (spec.name == "Progress") add_rule(spec, find_unended_command);
    if (spec.name == "Exercised") add_rule(spec, find_no_work);
  }
  // After the assertions: a failed assertion says more than the exit status that follows it.
  specs.push_back({"Commands", "each command of a test template exits with 0", Evidence::kClients,
                   make_commands_check});
}

}  // namespace seedbed::servers
