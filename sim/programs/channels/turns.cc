#include "sim/programs/channels/turns.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/workload/client_process.h"
#include "sim/workload/sites.h"

namespace seedbed::programs {
namespace {

// Scope: the client; ordinal: the turn.
constexpr Site kTurnSeed("workload.turn_seed", ChoiceClass::kAmbient);
constexpr Site kTurnGap("workload.turn_gap", ChoiceClass::kAmbient);

void mark(Env& env, std::string_view name, const Turn& turn = {}) {
  env.scheduler().stream().emit({.kind = EventKind::kChoice,
                                 .node = env.self(),
                                 .id = turn.number,
                                 .value = turn.is_final ? 1U : 0U,
                                 .name = name});
}

// The time from the beginning of the previous turn to that of turn `nth`.
// A client that has crashed draws its earlier gaps again.
Duration gap_before(Choices& choices, Scope scope, const ClientPlan& plan, uint64_t nth) {
  return Duration(between(choices.ambient_again(kTurnGap, scope, nth), plan.think_min.count(),
                          plan.think_max.count()));
}

void pause_until(Env& env, NodeTime time) {
  if (time > env.now()) env.sleep(time - env.now());
}

// The plan has the minimum as a number of its operations, and here it counts as a share.
bool has_too_few_ok(const Recorder& recorder, const ClientPlan& plan) {
  const uint64_t ok = recorder.ok_operations();
  return ok * plan.operations < (ok + recorder.unknown_operations()) * plan.needed;
}

// True if a client that leaves in `turn` has done its work: its last turn, or something in a final
// one.
bool may_leave_in(const Turn& turn, bool has_recorded, const ClientPlan& plan) {
  if (plan.final_operations == 0) return turn.number >= plan.operations;
  return turn.is_final && (has_recorded || turn.number > plan.operations + 1);
}

}  // namespace

void take_turns(Env& env, const ClientTask& task, Duration origin, const Recorder& recorder,
                const std::function<AfterTurn(const Turn&)>& take) {
  if (task.progress.done) return;
  const ClientPlan& plan = task.plan;
  Choices& choices = env.scheduler().choices();
  const Scope scope = choices.scope(fmt::format("c{}", number(env.self())));
  const uint64_t last_final = plan.operations + plan.final_operations;
  const NodeTime faults_end = plan.faults_end + origin;
  bool takes_turns = true;
  const auto perform = [&](uint64_t nth) {
    if (plan.kept && std::find(plan.kept->begin(), plan.kept->end(), nth) == plan.kept->end())
      return;
    const Turn turn{.number = nth,
                    .is_final = nth > plan.operations && nth <= last_final,
                    .seed = choices.ambient(kTurnSeed, scope, nth) >> 11};
    mark(env, sites::kTurnEvent, turn);
    const uint64_t records = recorder.records();
    const AfterTurn after = take(turn);
    takes_turns = after == AfterTurn::kContinues;
    if (after == AfterTurn::kLeft && !may_leave_in(turn, recorder.records() > records, plan))
      mark(env, kClientLeftEvent, turn);
    mark(env, kTurnEndEvent, turn);
  };
  uint64_t& last = task.progress.last;
  // Each turn has a fixed time, so that it stays where it is when the shrinker removes others. A
  // turn is left out if the client is busy or down at that time. Without gaps, none is.
  NodeTime due(origin);
  for (uint64_t nth = 1; takes_turns && nth <= plan.operations; ++nth) {
    due = plan.think_max == Duration::zero() ? env.now()
                                             : due + gap_before(choices, scope, plan, nth);
    if (due >= faults_end) break;
    if (nth <= last || due < env.now()) continue;
    env.sleep(due - env.now());
    perform(last = nth);
  }
  pause_until(env, faults_end);
  // Faults may have kept the client from its work. Like a built-in client, it makes up for that. A
  // shrunk run lists these turns, because its share of ok operations means nothing.
  for (uint64_t nth = last_final + 1; takes_turns && nth <= last_final + plan.operations; ++nth) {
    if (env.now() >= faults_end + plan.quiet / 2) break;
    if (plan.kept || has_too_few_ok(recorder, plan)) perform(nth);
  }
  pause_until(env, faults_end + plan.quiet);
  last = std::max(last, plan.operations);
  while (takes_turns && last < last_final) perform(++last);
  task.progress.done = true;
  mark(env, kClientDoneEvent);
  task.finished();
}

}  // namespace seedbed::programs
