#include "sim/explore/explorers/tactics.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <map>
#include <string>
#include <string_view>

#include "sim/explore/explorers/dense_run.h"
#include "sim/run/defaults.h"
#include "sim/run/plan/fault_mix.h"
#include "sim/run/plan/subject.h"
#include "sim/run/rates.h"
#include "sim/world/sites.h"

namespace seedbed {
namespace {

constexpr uint64_t kChasePercent = 50;

// The prefixes of the sites at which a focus has an effect in this scenario.
std::vector<std::string> focus_sites(const Scenario& scenario) {
  std::vector<std::string> prefixes;
  for (const RateSetting& rate : rate_settings(scenario.data)) {
    if (may_raise(rate)) prefixes.emplace_back(rate.fault->site);
  }
  if (scenario.data.faults().buggify_permille().max() > 0)
    prefixes.push_back(scenario.protocol->name + ".");
  if (subject_of(scenario).is_black_box) prefixes.emplace_back("thread.switch");
  return prefixes;
}

template <class Items>
void remove_one(Items& items, TrialDice& dice) {
  if (!items.empty())
    items.DeleteSubrange(static_cast<int>(dice.index(static_cast<size_t>(items.size()))), 1);
}

}  // namespace

Tactics::Tactics(const Scenario& resolved, const Coverage& coverage, TrialDice& dice)
    : scenario_(resolved), coverage_(coverage), dice_(dice) {
  for (const run::Dose& dose : resolved.data.faults().dose()) {
    if (VALUE_OR_DEFAULT(dose, slots) > 0 && VALUE_OR_DEFAULT(dose, odds_percent) > 0)
      doses_.push_back(&dose);
  }
}

run::FaultDraws Tactics::draw() {
  run::FaultDraws draws;
  draws.set_seed(dice_.bits());
  if (dice_.percent(kChasePercent)) {
    add_chase(draws);
    if (dice_.percent(25)) add_rule(draws);
    if (dice_.percent(25)) add_focus(draws);
  } else {
    draw_doses(draws);
    for (int64_t i = dice_.between(0, 2); i > 0; --i) add_rule(draws);
    for (int64_t i = dice_.between(0, 2); i > 0; --i) add_focus(draws);
  }
  if (dice_.percent(50)) {
    run::Focus& focus = *draws.add_focus();
    focus.set_site(std::string(sites::kUnsyncedWrite.name()));
    focus.set_scopes_percent(100);
    focus.set_odds_permille(900);
  }
  return draws;
}

run::FaultDraws Tactics::mutate(run::FaultDraws parent) {
  parent.set_seed(dice_.bits());
  for (int64_t i = dice_.between(0, 2); i > 0; --i) {
    switch (dice_.index(8)) {
      case 0: draw_doses(parent); break;
      case 1: remove_one(*parent.mutable_rule(), dice_); break;
      case 2: remove_one(*parent.mutable_focus(), dice_); break;
      case 3: add_rule(parent); break;
      case 4: add_focus(parent); break;
      default:
        if (!parent.rule().empty() && parent.rule(0).replaces()) draw_pace(*parent.mutable_rule(0));
    }
  }
  return parent;
}

// All doses, or a swarm of them: without the others, one kind of fault has the run to itself.
void Tactics::draw_doses(run::FaultDraws& draws) {
  draws.clear_dose();
  const uint64_t share = dice_.percent(40) ? 100 : dice_.one_of<uint64_t>({0, 30, 60});
  for (const run::Dose* dose : doses_) {
    if (!dice_.percent(share)) continue;
    run::Dose& taken = *draws.add_dose();
    taken = *dose;
    if (dice_.percent(30)) narrow_duration(taken);
  }
  if (std::optional<run::Dose> outage = dose_of_long_outage(scenario_.data))
    *draws.add_dose() = std::move(*outage);
}

// Short faults leave time for more of them, and uniform durations are seldom short.
void Tactics::narrow_duration(run::Dose& dose) {
  const run::Range given = VALUE_OR_DEFAULT(dose, duration_ms);
  run::Range& duration = *dose.mutable_duration_ms();
  duration.set_min(given.min());
  duration.set_max(given.min() + ((given.max() - given.min()) >> dice_.one_of({0, 0, 1, 2, 6})));
}

run::FaultRule Tactics::draw_rule_without_steps() {
  run::FaultRule rule;
  // Of two random doses, the one that the scenario uses more.
  const run::Dose& first = *dice_.one_of(doses_);
  const run::Dose& second = *dice_.one_of(doses_);
  *rule.mutable_dose() =
      VALUE_OR_DEFAULT(first, slots) < VALUE_OR_DEFAULT(second, slots) ? second : first;
  rule.mutable_dose()->clear_for_good_percent();
  rule.set_replaces(dice_.percent(50));
  if (!rule.replaces()) narrow_duration(*rule.mutable_dose());
  rule.set_max_delay_steps(dice_.one_of({0U, 8U, 30U, 30U}));
  rule.set_target(dice_.one_of({run::FaultRule::ACTOR, run::FaultRule::ACTOR, run::FaultRule::ACTOR,
                                run::FaultRule::PEER, run::FaultRule::ANY}));
  return rule;
}

void Tactics::add_rule(run::FaultDraws& draws) {
  constexpr int kMaxRules = 6;
  if (doses_.empty() || draws.rule_size() >= kMaxRules) return;
  run::FaultRule rule = draw_rule_without_steps();
  rule.mutable_dose()->set_slots(dice_.one_of({2, 6, 20, 20}));
  draw_steps(rule);
  if (rule.step_size() > 0) *draws.add_rule() = std::move(rule);
}

// A fault that moves to each server that takes one rare action, such as becoming the leader. Deep
// bugs need the same interruption several times in a row.
void Tactics::add_chase(run::FaultDraws& draws) {
  constexpr double kMinShare = 0.0001;
  constexpr double kMaxShare = 0.005;
  const std::vector<Coverage::KnownStep> steps = coverage_.steps();
  std::map<uint64_t, double> shares;  // by action
  for (const Coverage::KnownStep& step : steps) shares[step.action] += step.share;
  std::erase_if(shares, [=](const auto& entry) {
    return entry.second < kMinShare || entry.second > kMaxShare;
  });
  if (doses_.empty() || shares.empty()) return draw_doses(draws);
  const uint64_t action = dice_.one_of(shares).first;
  run::FaultRule& rule = *draws.add_rule();
  rule = draw_rule_without_steps();
  rule.set_replaces(true);
  rule.mutable_dose()->set_slots(100);
  draw_pace(rule);
  if (dice_.percent(70)) rule.set_target(run::FaultRule::ACTOR);
  const bool at_leaders =
      dice_.percent(50) &&
      std::any_of(steps.begin(), steps.end(), [](const auto& step) { return step.leads; });
  for (const Coverage::KnownStep& step : steps) {
    if (at_leaders ? step.leads : step.action == action) rule.add_step(step.id);
  }
}

// A chase that now and then lets a server go gives clients the time to see what it has done.
void Tactics::draw_pace(run::FaultRule& rule) {
  rule.set_max_delay_steps(dice_.one_of({15U, 40U, 60U, 100U}));
  rule.mutable_dose()->set_odds_percent(dice_.one_of({100, 90, 90, 80}));
}

// One step, all steps with its action, or all that are rare. The rarer they are, the higher the
// odds of the rule.
void Tactics::draw_steps(run::FaultRule& rule) {
  const std::vector<Coverage::KnownStep> steps = coverage_.steps();
  if (steps.empty()) return;
  const Coverage::KnownStep& chosen = dice_.one_of(steps);
  const size_t breadth = dice_.index(3);
  const double rare_share = dice_.one_of({0.0001, 0.0005, 0.002});
  double share = 0;
  for (const Coverage::KnownStep& step : steps) {
    const bool matches = breadth == 0   ? step.id == chosen.id
                         : breadth == 1 ? step.action == chosen.action
                                        : step.share < rare_share;
    if (!matches) continue;
    rule.add_step(step.id);
    share += step.share;
  }
  const double steps_between_faults = dice_.one_of({30., 100., 500.});
  const double odds = 100 / (share * steps_between_faults + 1);
  rule.mutable_dose()->set_odds_percent(std::max(1, static_cast<int>(std::lround(odds))));
}

void Tactics::add_focus(run::FaultDraws& draws) {
  constexpr int kMaxFoci = 3;
  const std::vector<std::string> sites = focus_sites(scenario_);
  if (sites.empty() || draws.focus_size() >= kMaxFoci) return;
  run::Focus& focus = *draws.add_focus();
  focus.set_site(dice_.one_of(sites));
  // Few scopes suffer much, or many suffer a little.
  constexpr std::array<std::pair<uint32_t, uint32_t>, 4> kShapes{
      {{5, 1000}, {15, 700}, {30, 300}, {100, 100}}};
  const auto& [scopes_percent, odds_permille] = dice_.one_of(kShapes);
  focus.set_scopes_percent(scopes_percent);
  focus.set_odds_permille(odds_permille);
}

}  // namespace seedbed
