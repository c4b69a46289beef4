#include "sim/explore/explorers/shared_start.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "sim/explore/explorers/dense_run.h"
#include "sim/explore/explorers/dice.h"
#include "sim/run/plan/phases.h"
#include "sim/run/plan/setup_phase.h"
#include "sim/workload/sites.h"

namespace seedbed {
namespace {

constexpr int kRunsOfAStart = 20;
constexpr int kSurveysBetweenStarts = 2;

// Notes when clients work, in times that count from the origin.
class WorkTimes final : public EventSink {
 public:
  EventKinds interests() const override {
    return EventKinds(EventKind::kChoice, EventKind::kInvoke);
  }

  void on_event(const TraceEvent& event) override {
    origin_ = origin_in(event).value_or(origin_);
    if (event.kind == EventKind::kInvoke || event.name == sites::kTurnEvent)
      times_.push_back(event.time);
  }

  // By then a tenth of the work has begun, so the clients of other seeds have most likely started
  // too. Nothing if the work is too brief to leave any for the branches.
  std::optional<Time> early() const {
    if (times_.empty()) return std::nullopt;
    const Time time = times_[times_.size() / 10];
    if (times_[times_.size() / 2] - time < 100ms) return std::nullopt;
    return time - origin_;
  }

 private:
  std::vector<Time> times_;
  Duration origin_{};
};

}  // namespace

bool can_share_start(const Scenario& scenario) {
  return scenario.protocol->runs_commands && scenario.protocol->name == "servers";
}

RunResult SharedStart::survey(Runner& runner, uint64_t seed) {
  WorkTimes work;
  RunResult result = runner.run(scenario_, seed, {.watchers = {&work}});
  end_of_start_ = work.early();
  surveys_due_ = std::max(surveys_due_ - 1, 0);
  return result;
}

std::optional<Trial> SharedStart::plan(Strategy strategy, uint64_t seed) {
  if (strategy != Strategy::kUniform && strategy != Strategy::kDense) return std::nullopt;
  if (!end_of_start_ || (runs_left_ == 0 && surveys_due_ > 0)) return std::nullopt;
  if (runs_left_ == 0) {
    Scenario resolved = resolve(scenario_, seed);
    set_field(resolved, "options.supervision.branches_vary_entropy=true");
    trunk_ = make_trunk(std::move(resolved), seed);
    runs_left_ = kRunsOfAStart;
    surveys_due_ = kSurveysBetweenStarts;
  }
  --runs_left_;
  const Scenario& resolved = trunk_->scenario;
  // A branch at kStart would come before the set-up.
  const Time from =
      std::max(std::min(*end_of_start_, kStart + faults_begin(resolved.data)), kStart + 1ns);
  TrialDice dice(seed);
  const bool is_dense = strategy == Strategy::kDense;
  const Scenario doses = with_more_slots(resolved, is_dense ? dice.one_of({2, 3, 4}) : 1);
  return Trial{.strategy = is_dense ? Strategy::kDense : Strategy::kBranch,
               .trunk = trunk_,
               .branches = {fresh_branch(resolved, kStart, trunk_->seed),
                            fresh_branch(doses, from, dice.short_seed())}};
}

// The start itself may be the cause of a failure, which all its runs would then repeat.
void SharedStart::learn(const TrialResult& tried) {
  if (tried.finding || tried.result.run_end != RunEnd::kCompleted) runs_left_ = 0;
}

}  // namespace seedbed
