#include "sim/explore/explorers/shared_start.h"

#include <algorithm>
#include <utility>

#include "sim/explore/explorers/dense_run.h"
#include "sim/run/plan/phases.h"

namespace seedbed {
namespace {

// A snapshot and the replay of its finding cost two starts, which an easy bug does not repay.
constexpr uint64_t kOpeningRuns = 2;
constexpr int kRunsOfAStart = 20;
constexpr int kRunsOfADrawnConfiguration = 5;
constexpr uint64_t kTrialsPerShortBranch = 5;
// A plain run has the faults as the scenario's author has aimed them.
constexpr uint64_t kTrialsPerPlainRun = 3;
constexpr Duration kFaultTimeOfShortBranch = 300ms;
constexpr Duration kRecoveryOfShortBranch = 1s;

run::FaultDraws& draws_at_end_of(Trial& trial) { return *trial.branches.back().mutable_draws(); }

// For servers without clients, at whose requests faults could aim.
void add_fault_slots(Trial& trial, TrialDice& dice) {
  *draws_at_end_of(trial).mutable_dose() =
      with_more_slots(trial.trunk->scenario, dice.one_of({2, 3})).data.faults().dose();
}

}  // namespace

Trial SharedStart::plan(uint64_t seed) {
  TrialDice dice(seed);
  ++trials_;
  if (whole_runs_left_ == 0) {
    Scenario resolved = resolve(scenario_, seed);
    set_field(resolved, "options.supervision.branches_vary_entropy=true");
    trunk_ = make_trunk(std::move(resolved), seed);
    return trials_ <= kOpeningRuns ? opening_run(dice) : Trial{.strategy = Strategy::kUniform};
  }
  if (trials_ % kTrialsPerShortBranch == 0) {
    if (std::optional<Trial> trial = short_branch(dice)) return std::move(*trial);
  }
  --whole_runs_left_;
  return trials_ % kTrialsPerPlainRun == 0 ? plain_run(dice) : dense_run(dice);
}

Trial SharedStart::opening_run(TrialDice& dice) const {
  Trial trial{.strategy = Strategy::kDense,
              .trunk = trunk_,
              .branches = {fresh_branch(trunk_->scenario, kStart, trunk_->seed)}};
  const RequestLoad load =
      survey_ ? survey_->load_between(kStart, kNever) : planned_load(trunk_->scenario.data);
  raise_some_rates(scenario_, draws_at_end_of(trial), dice);
  if (load.requests == 0) {
    add_fault_slots(trial, dice);
  } else {
    AimedFaults(load, dice).add_to_doses(draws_at_end_of(trial));
  }
  return trial;
}

Time SharedStart::begin_of_faults() const {
  return std::max(survey_->end_of_start(), kStart + faults_begin(trunk_->scenario.data));
}

Trial SharedStart::plain_run(TrialDice& dice) const {
  return {.strategy = Strategy::kDense,
          .trunk = trunk_,
          .branches = {fresh_branch(trunk_->scenario, kStart, trunk_->seed),
                       fresh_branch(trunk_->scenario, survey_->end_of_start(), dice.short_seed())}};
}

Trial SharedStart::dense_run(TrialDice& dice) const {
  Trial trial = plain_run(dice);
  const RequestLoad load =
      survey_->load_between(begin_of_faults(), kStart + faults_end(trunk_->scenario.data));
  raise_some_rates(scenario_, draws_at_end_of(trial), dice);
  if (load.requests == 0) {
    add_fault_slots(trial, dice);
  } else {
    AimedFaults(load, dice).replace_doses(draws_at_end_of(trial));
  }
  return trial;
}

// A checker of the user's own judges only whole runs.
std::optional<Trial> SharedStart::short_branch(TrialDice& dice) const {
  const run::Scenario& data = trunk_->scenario.data;
  const Time end = begin_of_faults() + kFaultTimeOfShortBranch;
  const RequestLoad load = survey_->load_between(begin_of_faults(), end);
  if (load.requests == 0 || !data.checker().empty() ||
      std::ranges::none_of(data.faults().dose(), can_aim))
    return std::nullopt;
  Trial trial = plain_run(dice);
  trial.strategy = Strategy::kBranch;
  trial.until = end + AimedFaults(load, dice).leave_one_fault(draws_at_end_of(trial)) +
                kRecoveryOfShortBranch;
  return trial;
}

TrialResult SharedStart::run(const Trial& trial) {
  if (trial.strategy == Strategy::kUniform) return run_ordinary();
  TrialResult tried;
  if (trials_ <= kOpeningRuns) {
    const run::Script script = script_of(*trunk_, trial.branches);
    tried.result = run_surveyed({.script = &script, .log_choices = true});
    confirmation_.confirm_logged(trial, tried);
  } else {
    tried.result =
        brancher_.run(trunk_, trial.branches, {.until = trial.until, .expects_siblings = true});
    confirmation_.confirm(trial, tried);
  }
  // The start itself may be the cause of a failure, which all its runs would then repeat.
  if (tried.finding) whole_runs_left_ = 0;
  return tried;
}

TrialResult SharedStart::run_ordinary() {
  RunResult result = run_surveyed({});
  if (result.run_end == RunEnd::kCompleted &&
      result.end > survey_->end_of_start() + survey_->origin())
    whole_runs_left_ = scenario_.data.draw().empty() ? kRunsOfAStart : kRunsOfADrawnConfiguration;
  return {.result = std::move(result)};
}

RunResult SharedStart::run_surveyed(RunOptions options) {
  const Asides::Listening listening(survey_.emplace(trunk_->scenario.data));
  options.watchers = {&*survey_};
  return runner_.run(options.script == nullptr ? scenario_ : trunk_->scenario, trunk_->seed,
                     options);
}

}  // namespace seedbed
