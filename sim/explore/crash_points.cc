#include "sim/explore/crash_points.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <optional>
#include <utility>

#include "sim/core/arena/arena.h"
#include "sim/explore/reproducer/replay/failure_identity.h"
#include "sim/run/plan/subject.h"
#include "sim/run/roles/scenario_inputs.h"
#include "sim/run/roles/setup_phase.h"
#include "sim/run/simulation.h"

namespace seedbed {
namespace {

constexpr Duration kOutage = 100ms;
// By then the last operation has usually been acknowledged.
constexpr Duration kAfterLastOperation = 10ms;
constexpr size_t kSnapshotsOfCrashRuns = 4;

// Lists the disk operations of each node, until the first fault begins or all faults end.
class DiskOperationWatch final : public EventSink {
 public:
  struct Operations {
    std::vector<std::string> paths;
    std::vector<Time> times;
    std::vector<guest::DiskCaller> callers;  // for each path, if `callers` of the watch is set
    Time last_complete{};
  };

  EventKinds interests() const override {
    using enum EventKind;
    return EventKinds(kDiskSubmit, kDiskComplete, kFaultBegin, kHeal, kChoice);
  }

  void on_event(const TraceEvent& event) override {
    origin = origin_in(event).value_or(origin);
    if (end || event.kind == EventKind::kChoice) return;
    const RunArena::Outside outside;
    if (event.kind == EventKind::kDiskSubmit) {
      nodes[event.node].paths.emplace_back(event.name);
      nodes[event.node].times.push_back(event.time);
      if (callers) nodes[event.node].callers.push_back(callers->take());
    } else if (event.kind == EventKind::kDiskComplete) {
      nodes[event.node].last_complete = event.time;
    } else {
      end = event.time;
      saw_fault = event.kind == EventKind::kFaultBegin;
    }
  }

  std::optional<guest::DiskCallers> callers;
  std::map<NodeId, Operations> nodes;
  std::optional<Time> end;
  Duration origin{};
  bool saw_fault = false;
};

Trigger at_disk_operation(NodeId node, uint64_t nth) {
  return {.node = node, .deed = Deed::kDiskOperation, .nth = nth};
}

FaultPlan crash_at(NodeId node, const Trigger& trigger) {
  return {.faults = {{.id = 1,
                      .kind = FaultKind::kCrash,
                      .begin = trigger,
                      .duration = kOutage,
                      .targets = {node}}}};
}

// Triggers do not count the operations of the set-up. A crash at the first one that counts shows
// how many those are. Returns nothing if there is no such crash.
std::optional<size_t> operations_of_setup(Runner& runner, const Scenario& calm, uint64_t seed,
                                          NodeId node) {
  DiskOperationWatch watch;
  (void)runner.run(
      calm, seed,
      {.watchers = {&watch}, .more_faults = crash_at(node, at_disk_operation(node, 1))});
  if (!watch.saw_fault) return std::nullopt;
  return watch.nodes[node].paths.size() - 1;
}

std::vector<CrashPoint> with_distinct_stacks_first(const std::vector<CrashPoint>& points) {
  std::map<std::pair<uint64_t, guest::FileOperation::Kind>, size_t> occurrences;
  std::multimap<size_t, const CrashPoint*> by_occurrence;
  for (const CrashPoint& point : points) {
    const auto [stack, operation] = point.caller;
    // A point without a stack comes after each stack has been struck once.
    by_occurrence.emplace(stack == 0 ? 1 : occurrences[{stack, operation}]++, &point);
  }
  std::vector<CrashPoint> ordered;
  for (const auto& [occurrence, point] : by_occurrence) ordered.push_back(*point);
  return ordered;
}

}  // namespace

Scenario without_doses(const Scenario& scenario, uint64_t seed) {
  Scenario calm = resolve(scenario, seed);
  calm.data.mutable_faults()->clear_dose();
  calm.data.mutable_faults()->clear_long_outage();
  return calm;
}

CrashPoints find_crash_points(Runner& runner, const Scenario& calm, uint64_t seed) {
  DiskOperationWatch watch;
  Scenario watched = calm;
  own_inputs(watched).disk_callers = &watch.callers.emplace();
  CrashPoints found{.calm = runner.run(watched, seed, {.watchers = {&watch}})};
  const Setup setup = make_setup(calm);
  for (const NodeId node : setup.servers) {
    const auto& [paths, times, callers, last_complete] = watch.nodes[node];
    if (paths.empty()) continue;
    const std::optional<size_t> skipped = operations_of_setup(runner, calm, seed, node);
    if (!skipped) continue;
    for (size_t index = *skipped; index < paths.size(); ++index) {
      found.points.push_back({node, at_disk_operation(node, index - *skipped + 1), paths[index],
                              callers[index], times[index] - watch.origin});
    }
    const Time afterwards = last_complete + kAfterLastOperation;
    if (watch.end && afterwards < *watch.end)
      found.points.push_back({.node = node,
                              .trigger = {.at = afterwards - watch.origin},
                              .time = afterwards - watch.origin});
  }
  found.points = with_distinct_stacks_first(found.points);
  return found;
}

CrashRuns::CrashRuns(Runner& runner, const Scenario& calm, const CrashPoints& found)
    : runner_(runner), brancher_(runner), trunk_(make_trunk(calm, found.calm.seed)) {
  std::vector<Time> times;
  for (const CrashPoint& point : found.points) {
    if (point.time > kStart) times.push_back(point.time);
  }
  if (times.empty() || !subject_of(calm).shares_starts) return;
  // The points are not tried in the order of time, so each snapshot serves an equal share of them.
  std::sort(times.begin(), times.end());
  for (size_t i = 0; i < kSnapshotsOfCrashRuns; ++i)
    snapshot_times_.insert(times[i * times.size() / kSnapshotsOfCrashRuns]);
}

RunResult CrashRuns::run(const CrashPoint& point) {
  const FaultPlan crash = crash_at(point.node, point.trigger);
  const auto later = snapshot_times_.upper_bound(point.time);
  if (later != snapshot_times_.begin() && !endings_.empty()) {
    run::Branch unchanged;
    unchanged.set_from(duration_in_words(*std::prev(later) - kStart));
    RunResult result =
        brancher_.run(trunk_, {fresh_branch(trunk_->scenario, kStart, trunk_->seed), unchanged},
                      {.expects_siblings = true, .more_faults = crash});
    if (obstacle_.empty()) obstacle_ = brancher_.statistics().obstacle;
    if (endings_.contains(
            {result.verdict, to_string(identity_of(result.reason_check, result.diagnosis))}))
      return result;
  }
  RunResult result =
      runner_.run(trunk_->scenario, trunk_->seed, {.log_choices = true, .more_faults = crash});
  endings_.emplace(result.verdict, to_string(identity_of(result.reason_check, result.diagnosis)));
  return result;
}

}  // namespace seedbed
