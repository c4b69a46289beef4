#include "sim/explore/explorers/planner.h"

#include <algorithm>
#include <utility>

#include "sim/core/check.h"
#include "sim/explore/explorers/dense_run.h"
#include "sim/explore/explorers/short_run.h"
#include "sim/explore/explorers/tactics.h"
#include "sim/run/plan/phases.h"

namespace seedbed {
namespace {

// A longer chain of branches costs more to replay than it is likely to show.
constexpr size_t kMaxBranches = 24;
constexpr uint64_t kWholeRunsPercent = 25;
// The parent of a mutation is the best of a few of the latest runs.
constexpr size_t kMinParents = 8;
constexpr size_t kMaxParents = 48;
constexpr int kParentCandidates = 5;
constexpr size_t kMaxAsserted = 16;
constexpr uint64_t kFirstShortTrials = 6;

Time end_of_faults(const Trunk& trunk) { return kStart + faults_end(trunk.scenario.data); }

run::Branch branch_at(Time from, run::FaultDraws draws) {
  run::Branch branch;
  branch.set_from(duration_in_words(from - kStart));
  *branch.mutable_draws() = std::move(draws);
  return branch;
}

// The trial that is the same as `parent` before `from`, and has `draws` from then on.
Trial continuation(const Trial& parent, Time from, run::FaultDraws draws) {
  Trial trial{.trunk = parent.trunk, .has_more_contention = parent.has_more_contention};
  for (const run::Branch& branch : parent.branches) {
    if (time_of(branch) >= from && !trial.branches.empty()) break;
    if (trial.branches.size() + 1 < kMaxBranches) trial.branches.push_back(branch);
  }
  trial.branches.push_back(branch_at(from, std::move(draws)));
  return trial;
}

// Most trials skip healing and settling, which cost much and show little. The others find the bugs
// that only the end of a run shows.
void draw_end(Trial& trial, Time until, TrialDice& dice) {
  const bool needs_whole_runs = trial.trunk->scenario.data.checker_size() > 0;
  if (!needs_whole_runs && !dice.percent(kWholeRunsPercent)) trial.until = until;
}

// The draws that hold at the end of a trial.
const run::FaultDraws& last_draws(const Trial& trial) {
  const auto found = std::find_if(trial.branches.rbegin(), trial.branches.rend(),
                                  [](const run::Branch& branch) { return branch.has_draws(); });
  return found->draws();
}

// A trial without branches. Most are short and small, and some have more operations on fewer keys.
// The others keep the scenario's size, for the bugs that need it.
Trial reduced(Scenario resolved, uint64_t seed, TrialDice& dice) {
  const bool has_fewer_keys = dice.percent(35);
  if (has_fewer_keys) resolved = with_fewer_keys(std::move(resolved), dice.one_of({1, 2, 2, 3}));
  run::Script script;
  if (dice.percent(70)) script = without_spare_servers(resolved);
  const int32_t divisor = dice.one_of({1, 2, 2, 4});
  const int32_t haste = std::min(divisor, dice.one_of({1, 2}));
  return {
      .trunk = make_trunk(shortened(std::move(resolved), divisor, haste), seed, std::move(script)),
      .has_more_contention = has_fewer_keys || haste > 1};
}

}  // namespace

Trial Planner::plan(Strategy strategy, uint64_t seed) {
  CHECK(strategy != Strategy::kAuto && can_be_chosen(strategy));
  TrialDice dice(seed);
  Trial trial;
  switch (strategy) {
    case Strategy::kDense: trial = dense(dice); break;
    case Strategy::kPct: trial = prioritised(dice); break;
    case Strategy::kCrashPoints: trial = at_crash_point(dice); break;
    case Strategy::kMutate: trial = mutated(dice); break;
    default: break;  // a uniform trial is its seed
  }
  trial.strategy = strategy;
  return trial;
}

void Planner::learn(const std::shared_ptr<const Trial>& trial, const RunResult& result,
                    double yield) {
  if (std::exchange(is_surveying_, false)) crash_points_.end_survey();
  const bool broke_assertion = result.reason_check == "assertion";
  if (result.verdict == Verdict::kViolation && result.run_end != RunEnd::kStopped &&
      !broke_assertion)
    has_broken_a_check_ = true;
  if (trial->strategy != Strategy::kMutate || trial->branches.size() > 1) return;
  // An assertion ends a run before the checks can see what the bug does to clients.
  if (broke_assertion) {
    asserted_.push_back({.trial = trial, .time = result.end});
    if (asserted_.size() > kMaxAsserted) asserted_.pop_front();
  }
  parents_.push_back({.trial = trial, .yield = yield});
  if (parents_.size() > kMaxParents) parents_.pop_front();
}

// The first trials are short and small, so that an easy bug shows soon and in a small run. Most of
// the later ones keep the scenario's size, at which harder bugs show more often per core-second.
Trial Planner::dense(TrialDice& dice) {
  const uint64_t seed = dice.short_seed();
  Scenario resolved = with_more_slots(resolve(scenario_, seed), dice.one_of({2, 3, 4}));
  resolved = with_higher_rates(std::move(resolved), dice.one_of({1, 4, 4}));
  if (dice.percent(50)) resolved = with_more_lost_writes(std::move(resolved));
  const bool is_short = ++dense_trials_ <= kFirstShortTrials || dice.percent(20);
  Trial trial = is_short ? reduced(std::move(resolved), seed, dice)
                         : Trial{.trunk = make_trunk(std::move(resolved), seed)};
  trial.branches = {fresh_branch(trial.trunk->scenario, kStart, seed)};
  return trial;
}

Trial Planner::new_trunk(TrialDice& dice) const {
  const uint64_t seed = dice.short_seed();
  return reduced(resolve(scenario_, seed), seed, dice);
}

// PCT changes the priorities at a few points of the run (Burckhardt et al., ASPLOS 2010).
Trial Planner::prioritised(TrialDice& dice) const {
  Trial trial = new_trunk(dice);
  const Time end = end_of_faults(*trial.trunk);
  std::vector<Time> changes;
  for (size_t i = dice.index(4); i > 0; --i)
    changes.push_back(kStart + Duration(dice.between(0, nanoseconds(end))));
  std::sort(changes.begin(), changes.end());
  trial.branches = {fresh_branch(trial.trunk->scenario, kStart, trial.trunk->seed)};
  for (const Time change : changes) {
    run::Branch& branch = trial.branches.emplace_back();
    branch.set_from(duration_in_words(change - kStart));
    branch.set_seed(dice.short_seed());
  }
  for (run::Branch& branch : trial.branches) branch.set_priorities(run::Branch::PCT);
  // A thread switch changes the priority of the thread that it preempts, so there should be few.
  run::Focus& threads = *trial.branches.front().mutable_draws()->add_focus();
  threads.set_site("thread.switch");
  threads.set_scopes_percent(100);
  threads.set_odds_permille(2);
  draw_end(trial, end, dice);
  return trial;
}

Trial Planner::new_short_run(TrialDice& dice) const {
  Trial trial = new_trunk(dice);
  trial.branches = {branch_at(kStart, Tactics(trial.trunk->scenario, coverage_, dice).draw())};
  if (dice.percent(40)) {  // POS draws a priority for each event (Yuan et al., CAV 2018)
    trial.branches.front().set_seed(trial.trunk->seed);
    trial.branches.front().set_priorities(dice.one_of({run::Branch::PCT, run::Branch::POS}));
  }
  draw_end(trial, end_of_faults(*trial.trunk), dice);
  return trial;
}

Trial Planner::at_crash_point(TrialDice& dice) {
  if (!crash_points_.empty()) return crash_points_.next(dice);
  is_surveying_ = true;
  return crash_points_.survey(new_trunk(dice));
}

const Planner::Parent& Planner::choose_parent(TrialDice& dice) const {
  const Parent* best = &dice.one_of(parents_);
  for (int i = 1; i < kParentCandidates; ++i) {
    const Parent& other = dice.one_of(parents_);
    if (other.yield > best->yield) best = &other;
  }
  return *best;
}

// The prefix that came close stays, up to the moment or a little before it.
Trial Planner::from_before(const Moment& moment, TrialDice& dice) const {
  const Trial& parent = *moment.trial;
  const Duration back = dice.one_of<Duration>({0ms, 50ms, 150ms, 300ms, 600ms});
  const Time from = std::clamp(moment.time - back, kStart, end_of_faults(*parent.trunk));
  run::FaultDraws draws =
      Tactics(parent.trunk->scenario, coverage_, dice).mutate(last_draws(parent));
  if (dice.percent(50)) draws.clear_rule();
  Trial trial = continuation(parent, from, std::move(draws));
  if (dice.percent(25)) trial.branches.back().set_seed(dice.short_seed());
  draw_end(trial, from + 2s, dice);
  return trial;
}

Trial Planner::mutated(TrialDice& dice) const {
  if (const Moment* closest = coverage_.choose_closest_moment(dice);
      closest != nullptr && dice.percent(40))
    return from_before(*closest, dice);
  if (!asserted_.empty() && !has_broken_a_check_ && dice.percent(50)) {
    const Moment& end = dice.one_of(asserted_);
    return dice.percent(25) ? from_before(end, dice) : child_of(*end.trial, dice);
  }
  if (parents_.size() < kMinParents || dice.percent(60)) return new_short_run(dice);
  return child_of(*choose_parent(dice).trial, dice);
}

// The configuration and the tactics that paid, with new timing and operations.
Trial Planner::child_of(const Trial& parent, TrialDice& dice) const {
  Trial trial{.trunk = make_trunk(parent.trunk->scenario, dice.short_seed(), parent.trunk->script),
              .has_more_contention = parent.has_more_contention};
  Tactics tactics(trial.trunk->scenario, coverage_, dice);
  run::Branch& branch = trial.branches.emplace_back(parent.branches.front());
  if (branch.has_seed()) branch.set_seed(trial.trunk->seed);
  *branch.mutable_draws() = tactics.mutate(last_draws(parent));
  draw_end(trial, end_of_faults(*trial.trunk), dice);
  return trial;
}

}  // namespace seedbed
