#include "sim/explore/explorers/explorer.h"

#include <array>
#include <string>
#include <utility>

#include "sim/explore/explorers/aimed_cuts.h"
#include "sim/explore/explorers/confirmation.h"
#include "sim/explore/explorers/coverage.h"
#include "sim/explore/explorers/function_trials.h"
#include "sim/explore/explorers/planner.h"
#include "sim/explore/explorers/shared_start.h"
#include "sim/explore/explorers/time_shares.h"
#include "sim/run/branch/program_control.h"
#include "sim/run/evidence/probe_codec.h"
#include "sim/run/plan/subject.h"

namespace seedbed {
namespace {

constexpr std::array<std::string_view, kStrategies> kStrategyNames{
    "uniform", "dense", "pct", "pos", "branch", "crash-points", "mutate", "auto", "functions"};

// What it costs to start, restore and judge a run, in events.
constexpr double kCostOfATrial = 2000;
// How many times as long an event takes if steps are watched.
constexpr double kCostOfWatching = 1.4;

// The share of `auto` for faults in functions. The easy bugs come first.
constexpr uint64_t kTrialsBeforeFunctions = 4;
constexpr uint64_t kTrialsPerFunctionTrial = 4;

double cost_of(uint64_t events) { return kCostOfATrial + static_cast<double>(events); }

class BothWatchers final : public StepWatcher {
 public:
  // `second` may be null.
  BothWatchers(StepWatcher& first, StepWatcher* second) : first_(first), second_(second) {}
  void on_step(const TraceEvent& event, const NodeStep& step) override {
    first_.on_step(event, step);
    if (second_ != nullptr) second_->on_step(event, step);
  }

 private:
  StepWatcher& first_;
  StepWatcher* second_;
};

}  // namespace

std::string_view to_string(Strategy strategy) {
  return kStrategyNames.at(static_cast<size_t>(strategy));
}

std::optional<Strategy> strategy_named(std::string_view name) {
  for (size_t i = 0; i < kStrategies; ++i) {
    if (kStrategyNames.at(i) == name) return static_cast<Strategy>(i);
  }
  return std::nullopt;
}

Reproducer Trial::reproducer() const {
  Reproducer whole{
      .scenario = trunk->scenario, .seed = trunk->seed, .script = script_of(*trunk, branches)};
  if (until != kNever) {
    // The explorer has seen nothing after this time, so it adds no fault there.
    run::Branch& calm = *whole.script.add_branch();
    calm.set_from(duration_in_words(until - kStart));
    calm.mutable_draws()->set_seed(trunk->seed);
  }
  return whole;
}

class Explorer::State {
 public:
  State(Runner& runner, const Scenario& scenario, Strategy strategy)
      : runner_(runner),
        scenario_(scenario),
        strategy_(strategy),
        brancher_(runner),
        coverage_(*scenario.protocol),
        planner_(scenario, coverage_),
        shares_(*scenario.protocol),
        confirmation_(runner) {
    if (strategy == Strategy::kAuto && subject_of(scenario).shares_starts)
      shared_start_.emplace(scenario, runner, brancher_);
    if (strategy == Strategy::kFunctions || (shared_start_ && has_function_trials(scenario)))
      functions_.emplace(scenario, runner, brancher_);
  }

  void learn_from(const explore::ControlRecord& calm) {
    if (shared_start_) cuts_.emplace(scenario_, calm, runner_, brancher_);
  }

  const Trial& plan(uint64_t seed) {
    seed_ = seed;
    cut_ = cuts_ ? cuts_->plan(seed) : std::nullopt;
    if (cut_) return *(trial_ = std::make_shared<const Trial>(*cut_));
    if (are_functions_due())
      return *(trial_ = std::make_shared<const Trial>(functions_->plan(seed)));
    // Only `mutate` can follow near misses, so servers that record them give it every other trial.
    shares_start_ = shared_start_ && (!shared_start_->has_near_misses() || !shares_start_);
    trial_ = std::make_shared<const Trial>(shares_start_ ? shared_start_->plan(seed)
                                                         : planner_.plan(due(), seed));
    return *trial_;
  }

  TrialResult run() {
    if (cut_) return with_obstacle(account_unwatched(cuts_->run(*cut_)));
    if (trial_->strategy == Strategy::kFunctions)
      return with_obstacle(account_unwatched(functions_->run(*trial_)));
    if (shares_start_) return with_obstacle(account_unwatched(shared_start_->run(*trial_)));
    if (trial_->strategy == Strategy::kUniform)
      return account_unwatched({.result = runner_.run(scenario_, seed_)});
    return trial_->strategy == Strategy::kDense ? run_dense() : with_obstacle(run_guided());
  }

 private:
  bool are_functions_due() {
    if (!functions_ || strategy_ == Strategy::kFunctions) return functions_.has_value();
    return ++trials_ > kTrialsBeforeFunctions && trials_ % kTrialsPerFunctionTrial == 0;
  }

  Strategy due() const {
    if (strategy_ != Strategy::kAuto) return strategy_;
    return shared_start_ ? Strategy::kMutate : shares_.next();
  }

  // An obstacle may depend on the machine, so the explorer must have learnt from the run already.
  TrialResult with_obstacle(TrialResult tried) const {
    const std::string& obstacle = brancher_.statistics().obstacle;
    if (!obstacle.empty() && trial_->strategy != Strategy::kUniform)
      tried.result.probes.emplace_back(name_with_detail(kNoSnapshotProbe, obstacle), 1);
    return tried;
  }

  // With all servers, a dense trial is the run of its seed, which is a tenth faster than a script.
  TrialResult run_dense() {
    const Trunk& trunk = *trial_->trunk;
    TrialResult tried{.result = trunk.script.absent().empty()
                                    ? runner_.run(trunk.scenario, trunk.seed)
                                    : brancher_.run(trial_->trunk, trial_->branches)};
    confirmation_.confirm(*trial_, tried);
    return account_unwatched(std::move(tried));
  }

  // Uniform and dense trials learn nothing from steps, so they save the time of watching them.
  TrialResult account_unwatched(TrialResult tried) {
    Harvest harvest = coverage_.end_run(nullptr, tried.result);
    shares_.account(trial_->strategy, cost_of(tried.result.events));
    tried.rare_features = std::move(harvest.rare_features);
    return tried;
  }

  TrialResult run_guided() {
    const uint64_t skipped_before = brancher_.statistics().events_skipped;
    TrialResult tried{.result = run_watched()};
    // Whether programs have snapshots depends on the machine, and the trials must not.
    const uint64_t skipped =
        has_arena(scenario_) ? brancher_.statistics().events_skipped - skipped_before : 0;
    const double cost = kCostOfWatching * cost_of(tried.result.events - skipped);
    confirmation_.confirm(*trial_, tried);
    // A run that continues a failed one would only show the same failure again.
    const bool failed = tried.finding || (tried.result.run_end != RunEnd::kStopped &&
                                          tried.result.verdict == Verdict::kViolation);
    Harvest harvest = coverage_.end_run(failed ? nullptr : trial_, tried.result);
    planner_.learn(trial_, tried.result, harvest.gain / cost);
    shares_.account(trial_->strategy, cost);
    tried.rare_features = std::move(harvest.rare_features);
    return tried;
  }

  RunResult run_watched() {
    const Asides::Listening listening(coverage_);
    BothWatchers watchers(coverage_, planner_.surveyor());
    return brancher_.run(trial_->trunk, trial_->branches,
                         {.until = trial_->until, .watcher = &watchers});
  }

  Runner& runner_;
  const Scenario& scenario_;
  Strategy strategy_;
  Brancher brancher_;
  Coverage coverage_;
  Planner planner_;
  TimeShares shares_;
  Confirmation confirmation_;
  std::optional<SharedStart> shared_start_;
  std::optional<FunctionTrials> functions_;
  uint64_t trials_ = 0;  // apart from aimed cuts
  std::optional<AimedCuts> cuts_;
  std::optional<Trial> cut_;  // if one was planned last
  std::shared_ptr<const Trial> trial_;
  uint64_t seed_ = 0;  // of that trial
  bool shares_start_ = false;
};

Explorer::Explorer(Runner& runner, const Scenario& scenario, Strategy strategy)
    : state_(std::make_unique<State>(runner, scenario, strategy)) {}
Explorer::~Explorer() = default;

void Explorer::learn_from(const explore::ControlRecord& calm) { state_->learn_from(calm); }
const Trial& Explorer::plan(uint64_t seed) { return state_->plan(seed); }
TrialResult Explorer::run() { return state_->run(); }

}  // namespace seedbed
