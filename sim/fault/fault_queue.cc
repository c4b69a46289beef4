// 1. The queue emits no event and draws nothing. It only gives faults their times and targets, in
//    the plan too. So a replay of that plan, which has no queue, is the same run.
// 2. A fault begins and ends a nanosecond after a look at the cluster. No other action is due then,
//    so its place among the actions of an instant cannot differ in a replay.
#include "sim/fault/fault_queue.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "sim/fault/active.h"
#include "sim/fault/program_faults.h"

namespace seedbed {
namespace {

constexpr Duration kPauseBetweenLooks = 100ms;
constexpr Duration kShortestService = 500ms;  // so that there is something to lose

// Such a fault leaves the leader in place as often as not, so it cannot wait for a failover alone.
bool strikes_anyone_until_failover(const Fault& fault) {
  return !fault.targets.empty() && fault.waits.for_failover > Duration::zero();
}

}  // namespace

Injector::FaultQueue::FaultQueue(Injector& injector)
    : injector_(injector),
      scheduler_(injector.world_.scheduler()),
      programs_(*injector.options_.programs) {}

void Injector::FaultQueue::enter(Active& active) {
  active.is_queued = true;
  if (!pending()) scheduler_.schedule_in(*this, Duration::zero());
}

bool Injector::FaultQueue::is_busy() const { return in_effect() != nullptr || next() != nullptr; }

Injector::Active* Injector::FaultQueue::in_effect() const {
  for (const auto& active : injector_.active_) {
    if (turn_ && active->fault.id == turn_->id && !active->over) return active.get();
  }
  return nullptr;
}

// The faults that strike anyone come last, when it is known how long a failover takes.
Injector::Active* Injector::FaultQueue::next() const {
  const auto rank_of = [](const Active& active) {
    return std::tuple(strikes_anyone_until_failover(active.fault), active.fault.begin.at);
  };
  Active* first = nullptr;
  for (const auto& active : injector_.active_) {
    if (!active->fault.waits.any() || active->over) continue;
    const bool is_awaited = active->is_queued || !strikes_anyone_until_failover(active->fault);
    if (is_awaited && (first == nullptr || rank_of(*active) < rank_of(*first)))
      first = active.get();
  }
  return first;
}

void Injector::FaultQueue::fire() {
  if (injector_.healed_) return;
  if (const Active* const active = in_effect()) {
    await_failover(*active);
  } else {
    if (turn_) end_turn();
    if (Active* const waiting = next(); waiting != nullptr && waiting->is_queued)
      await_service(*waiting);
  }
  if (turn_ || is_busy()) scheduler_.schedule_in(*this, kPauseBetweenLooks);
}

// Beside a second fault, a cluster may rightly stand still until the first one ends.
bool Injector::FaultQueue::are_other_faults_ahead() const {
  return std::ranges::any_of(injector_.active_, [](const auto& other) {
    return other->pending() && !other->fault.waits.any() && !other->fault.for_good &&
           !spoils_only_replies(other->fault.kind) && !is_member_change(other->fault.kind);
  });
}

// A cluster takes some rounds of its own timers to get a standby ready, also once it serves. Its
// failovers show how slow those timers are, and before the first one only its set-up does.
Duration Injector::FaultQueue::rest_before(const Fault& fault) const {
  if (fault.waits.for_failover == Duration::zero()) return kShortestService;
  const Duration slowest = programs_.longest_failover;
  return std::max(kShortestService,
                  slowest == Duration::zero() ? 2 * injector_.delay_ : slowest / 2);
}

void Injector::FaultQueue::await_service(Active& active) {
  // A rolling restart never ends if one of its servers does not become ready again.
  const bool is_patient = programs_.prolongation <=
                          std::max(active.fault.waits.for_service, active.fault.waits.for_failover);
  if (active.fault.waits.for_failover > Duration::zero() && is_patient && are_other_faults_ahead())
    return;
  const Time now = scheduler_.now();
  const Time since = std::max(programs_.latest_change, active.fault.begin.at + injector_.delay_);
  Fault fault = active.fault;
  const Duration limit = expects_service_ ? fault.waits.for_service : Duration::zero();
  const bool serves = aim(fault) && programs_.cluster->serves(since);
  if (serves) serving_since_ = std::min(serving_since_, now);
  // A client may never ask a server again, so that wait gets only a part of the limit.
  const bool is_whole =
      fault.waits.for_failover == Duration::zero() || now >= since + limit / 4 ||
      programs_.cluster->are_all_back(fault.waits.replicas, programs_.latest_change);
  const bool is_ready = serves && is_whole && now - serving_since_ >= rest_before(fault) &&
                        injector_.may_begin(fault);
  if (!is_ready && now < since + limit) return;
  if (!serves && limit > Duration::zero()) expects_service_ = expects_failover_ = false;
  serving_since_ = kNever;
  let_begin(active, std::move(fault));
}

// Gives a fault without targets the leader, or else the replica whose turn it is. Returns false if
// there should be a leader, and there is none now.
bool Injector::FaultQueue::aim(Fault& fault) const {
  if (!fault.targets.empty()) return true;
  const std::vector<NodeId>& replicas = fault.waits.replicas;
  const std::optional<NodeId> leader = programs_.cluster->leader_among(replicas);
  const auto rank_of = [this](NodeId node) {
    return std::pair(programs_.is_idle(node), strikes_.contains(node) ? strikes_.at(node) : 0);
  };
  fault.targets = {leader.value_or(*std::ranges::min_element(replicas, {}, rank_of))};
  std::erase(fault.others, fault.targets.front());
  return leader || !programs_.cluster->has_leader_command(replicas);
}

void Injector::FaultQueue::let_begin(Active& active, Fault fault) {
  const bool is_aimed = active.fault.targets.empty();
  Duration limit = expects_failover_ ? fault.waits.for_failover : Duration::zero();
  if (!is_aimed && programs_.longest_failover > Duration::zero())
    limit = std::min(limit, 2 * programs_.longest_failover);
  if (is_aimed) {
    ++strikes_[fault.targets.front()];
    ++programs_.strikes_at_leader;
  }
  turn_ = Turn{.id = fault.id,
               .begin = scheduler_.now() + 1ns,
               .duration = fault.duration,
               .limit = limit,
               .is_aimed = is_aimed,
               .earlier_failovers = programs_.cluster->failovers()};
  fault.waits = {};
  fault.begin = {.at = turn_->begin - injector_.delay_};
  fault.duration += limit;
  *std::ranges::find(injector_.plan_.faults, fault.id, &Fault::id) = fault;
  active.fault = std::move(fault);
  active.is_queued = false;
  scheduler_.schedule(active, turn_->begin);
}

void Injector::FaultQueue::await_failover(const Active& active) {
  if (turn_->limit == Duration::zero()) return;
  const Time now = scheduler_.now();
  const ClusterState& cluster = *programs_.cluster;
  const bool has_failed_over = turn_->is_aimed
                                   ? cluster.is_replaced(active.fault.targets.front(), turn_->begin)
                                   : cluster.failovers() > turn_->earlier_failovers;
  // A request that is stuck shows only after its timeout, and may undo what an earlier look found.
  turn_->failover = has_failed_over ? turn_->failover.value_or(now) : std::optional<Time>();
  if (turn_->failover && now >= *turn_->failover + turn_->duration)
    injector_.cut_short(turn_->id, now + 1ns - injector_.delay_, Duration::zero());
}

void Injector::FaultQueue::end_turn() {
  const Turn turn = *std::exchange(turn_, std::nullopt);
  const Duration wait = turn.failover.value_or(turn.begin) - turn.begin;
  programs_.longest_failover = std::max(programs_.longest_failover, wait);
  const bool has_lasted = scheduler_.now() >= turn.begin + turn.limit;
  if (!turn.is_aimed || turn.limit == Duration::zero() || !has_lasted || turn.failover) return;
  expects_failover_ = false;
  programs_.vain_wait = turn.limit;
}

}  // namespace seedbed
