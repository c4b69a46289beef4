#include "sim/explore/explorers/shared_start.h"

#include <algorithm>
#include <utility>

#include "sim/explore/explorers/dense_run.h"
#include "sim/os/process/process_tree.h"
#include "sim/run/plan/phases.h"
#include "sim/run/roles/option_value.h"
#include "sim/run/roles/stall_draw.h"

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

SharedStart::SharedStart(const Scenario& scenario, Runner& runner, Brancher& brancher)
    : scenario_(scenario),
      runner_(runner),
      brancher_(brancher),
      confirmation_(runner),
      stall_share_(option_value(scenario, {"supervision", "stall_percent"})) {}

bool SharedStart::has_near_misses() const {
  return std::ranges::any_of(
      starts_, [](const Start& one) { return one.survey && one.survey->has_near_misses(); });
}

Trial SharedStart::plan(uint64_t seed) {
  TrialDice dice(seed);
  ++trials_;
  has_stalls_ = stall_share_.are_stalls_due();
  const uint64_t trial_number = ++start().trials_of_series;
  has_own_start_ = start().whole_runs_left == 0;
  if (has_own_start_) return begin_start(seed, dice);
  if (trial_number % kTrialsPerShortBranch == 0) {
    if (std::optional<Trial> trial = short_branch(dice)) return std::move(*trial);
  }
  --start().whole_runs_left;
  return trial_number % kTrialsPerPlainRun == 0 ? plain_run(dice) : dense_run(dice);
}

// An ordinary seed draws its own stalls. A dense run replaces one of the other series.
Trial SharedStart::begin_start(uint64_t seed, TrialDice& dice) {
  Scenario resolved = resolve(scenario_, seed);
  set_field(resolved, "options.supervision.branches_vary_entropy=true");
  Choices choices(seed);
  const bool fits = draws_stalls(choices, stall_share_.percent()) == has_stalls_;
  if (!fits) {
    set_field(resolved, has_stalls_ ? "options.supervision.stall_percent=100"
                                    : "options.supervision.stall_percent=0");
  }
  start().trunk = make_trunk(std::move(resolved), seed);
  start().time_spent = {};
  return trials_ <= kOpeningRuns || !fits ? opening_run(dice)
                                          : Trial{.strategy = Strategy::kUniform};
}

Trial SharedStart::opening_run(TrialDice& dice) const {
  Trial trial{.strategy = Strategy::kDense,
              .trunk = start().trunk,
              .branches = {fresh_branch(start().trunk->scenario, kStart, start().trunk->seed)}};
  const RequestLoad load = start().survey ? start().survey->load_between(kStart, kNever)
                                          : planned_load(start().trunk->scenario.data);
  raise_some_rates(scenario_, draws_at_end_of(trial), dice);
  if (load.requests == 0) {
    add_fault_slots(trial, dice);
  } else {
    AimedFaults(load, dice).add_to_doses(draws_at_end_of(trial));
  }
  return trial;
}

Time SharedStart::begin_of_faults() const {
  return std::max(start().survey->end_of_start(),
                  kStart + faults_begin(start().trunk->scenario.data));
}

Trial SharedStart::plain_run(TrialDice& dice) const {
  return {.strategy = Strategy::kDense,
          .trunk = start().trunk,
          .branches = {fresh_branch(start().trunk->scenario, kStart, start().trunk->seed),
                       fresh_branch(start().trunk->scenario, start().survey->end_of_start(),
                                    dice.short_seed())}};
}

Trial SharedStart::dense_run(TrialDice& dice) const {
  Trial trial = plain_run(dice);
  const RequestLoad load = start().survey->load_between(
      begin_of_faults(), kStart + faults_end(start().trunk->scenario.data));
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
  const run::Scenario& data = start().trunk->scenario.data;
  const Time end = begin_of_faults() + kFaultTimeOfShortBranch;
  const RequestLoad load = start().survey->load_between(begin_of_faults(), end);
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
  const std::chrono::nanoseconds before = own_tree_processor_time();
  TrialResult tried = trial.strategy == Strategy::kUniform ? run_ordinary() : run_guided(trial);
  if (!stall_share_.is_divided()) return tried;
  const std::chrono::nanoseconds time = std::max(own_tree_processor_time(), before) - before;
  stall_share_.account(has_stalls_, time);
  // A dear plan of stalls makes way for another when it has had the time of a start without any.
  start().time_spent += time;
  if (has_stalls_ && start().time_spent > kRunsOfAStart * stall_share_.mean_without_stalls())
    start().whole_runs_left = 0;
  return tried;
}

TrialResult SharedStart::run_guided(const Trial& trial) {
  TrialResult tried;
  if (has_own_start_) {
    const run::Script script = script_of(*start().trunk, trial.branches);
    tried.result = run_surveyed({.script = &script, .log_choices = true});
    confirmation_.confirm_logged(trial, tried);
  } else {
    tried.result = brancher_.run(start().trunk, trial.branches,
                                 {.until = trial.until, .expects_siblings = true});
    confirmation_.confirm(trial, tried);
  }
  // The start itself may be the cause of a failure, which all its runs would then repeat.
  if (tried.finding) start().whole_runs_left = 0;
  return tried;
}

TrialResult SharedStart::run_ordinary() {
  RunResult result = run_surveyed({});
  if (result.run_end == RunEnd::kCompleted &&
      result.end > start().survey->end_of_start() + start().survey->origin())
    start().whole_runs_left =
        scenario_.data.draw().empty() ? kRunsOfAStart : kRunsOfADrawnConfiguration;
  return {.result = std::move(result)};
}

RunResult SharedStart::run_surveyed(RunOptions options) {
  const Asides::Listening listening(start().survey.emplace(start().trunk->scenario.data));
  options.watchers = {&*start().survey};
  return runner_.run(options.script == nullptr ? scenario_ : start().trunk->scenario,
                     start().trunk->seed, options);
}

}  // namespace seedbed
