#include "sim/explore/explorers/crash_point_queue.h"

#include <algorithm>

#include "sim/core/arena/arena.h"
#include "sim/fault/catalogue.h"
#include "sim/run/defaults.h"
#include "sim/run/plan/phases.h"
#include "sim/run/plan/subject.h"

namespace seedbed {

std::vector<run::Dose> crash_doses(const Scenario& resolved) {
  std::vector<run::Dose> doses;
  for (const run::Dose& dose : resolved.data.faults().dose()) {
    const FaultInfo& fault = *find_fault(dose.fault());
    if (fault.kills && fault.aim != Aim::kClient && VALUE_OR_DEFAULT(dose, slots) > 0)
      doses.push_back(dose);
  }
  return doses;
}

Trial CrashPointQueue::survey(Trial trunk) {
  calm_ = std::move(trunk);
  run::Branch& calm = calm_.branches.emplace_back();
  calm.set_from("0s");
  calm.mutable_draws()->set_seed(calm_.trunk->seed);
  return calm_;
}

void CrashPointQueue::on_step(const TraceEvent& event, const NodeStep& step) {
  if (event.kind != EventKind::kSend && event.kind != EventKind::kDiskSubmit) return;
  const run::Scenario& data = calm_.trunk->scenario.data;
  if (event.time < kStart + faults_begin(data) || event.time >= kStart + faults_end(data)) return;
  // A crash comes after the instant, so the steps of one instant are one point.
  if (!points_.empty() && points_.back().time == event.time && points_.back().node == event.node)
    return;
  const RunArena::Outside outside;
  points_.push_back({.occurrence = ++occurrences_[step.id],
                     .time = event.time,
                     .node = event.node,
                     .step = step.id});
}

void CrashPointQueue::end_survey() {
  occurrences_.clear();
  if (crash_doses(calm_.trunk->scenario).empty()) points_.clear();
  std::stable_sort(points_.begin(), points_.end(),
                   [](const Point& a, const Point& b) { return a.occurrence < b.occurrence; });
}

Trial CrashPointQueue::next(TrialDice& dice) {
  const Point point = points_.front();
  points_.pop_front();
  Trial trial = calm_;
  // This branch changes nothing, but gives all points a common prefix for a snapshot.
  if (const Scenario& scenario = calm_.trunk->scenario; subject_of(scenario).shares_starts)
    trial.branches.emplace_back().set_from(duration_in_words(faults_begin(scenario.data)));
  run::Branch& branch = trial.branches.emplace_back(calm_.branches.front());
  branch.set_from(duration_in_words(point.time - kStart));
  run::FaultRule& rule = *branch.mutable_draws()->add_rule();
  rule.add_step(point.step);
  run::Dose& dose = *rule.mutable_dose();
  const std::vector<run::Dose> doses = crash_doses(calm_.trunk->scenario);
  dose = dice.one_of(doses);
  dose.set_slots(1);
  dose.set_odds_percent(100);
  dose.clear_for_good_percent();
  return trial;
}

}  // namespace seedbed
