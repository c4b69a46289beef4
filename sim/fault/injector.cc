#include "sim/fault/injector.h"

#include <algorithm>
#include <utility>

#include "sim/core/check.h"
#include "sim/core/hash.h"
#include "sim/fault/active.h"
#include "sim/fault/aimed_files.h"
#include "sim/fault/effects.h"
#include "sim/fault/fault_queue.h"
#include "sim/fault/function_triggers.h"
#include "sim/fault/program_faults.h"

namespace seedbed {

Injector::Injector(World& world, InjectorOptions options, FaultPlan plan)
    : world_(world),
      options_(std::move(options)),
      plan_(std::move(plan)),
      deeds_(world.node_count() + 1) {
  for (const Fault& fault : plan_.faults) {
    active_.push_back(std::make_unique<Active>(*this, fault));
    if (number(fault.begin.node) < deeds_.size()) await(fault.begin);
  }
  if (!options_.has_function_faults) return;
  functions_ = std::make_unique<FunctionTriggers>(*this);
  options_.programs->functions = functions_.get();
}

Injector::~Injector() {
  world_.scheduler().cancel(healing_);
  world_.scheduler().cancel(prolonging_);
  if (queue_ != nullptr) world_.scheduler().cancel(*queue_);
  for (const auto& active : active_) world_.scheduler().cancel(*active);
}

void Injector::arm(Time end_of_faults) {
  if (end_of_faults != kNever) schedule_healing(end_of_faults + delay_);
  armed_ = true;
  for (const auto& active : active_) schedule(*active);
}

// Others wake at the end to see whether it has moved, so that must be decided before.
void Injector::schedule_healing(Time end) {
  Scheduler& scheduler = world_.scheduler();
  end_ = end;
  scheduler.schedule(healing_, end);
  if (options_.programs != nullptr && end - 1ms > scheduler.now())
    scheduler.schedule(prolonging_, end - 1ms);
}

// A replay moves the end in the same steps as the run that it repeats.
void Injector::prolong() {
  constexpr Duration kStep = 1s;
  const bool is_waiting = queue_ != nullptr && queue_->is_busy();
  const Duration step =
      is_waiting ? kStep : std::min(kStep, options_.prolonged_end + delay_ - end_);
  if (healed_ || step <= Duration::zero()) return;
  options_.programs->prolongation += step;
  world_.scheduler().cancel(healing_);
  schedule_healing(end_ + step);
  world_.scheduler().stream().emit({.kind = EventKind::kChoice,
                                    .value = static_cast<uint64_t>(step.count()),
                                    .name = kProlongationEvent});
}

void Injector::schedule(Active& active) {
  const Trigger& begin = active.fault.begin;
  if (!begin.by_time() || active.over || !active.fault.function.empty()) return;
  if (begin.at + delay_ >= world_.scheduler().now()) {
    world_.scheduler().schedule(active, begin.at + delay_);
  } else {  // it was due while the servers were being set up
    ++suppressed_;
    active.over = true;
  }
}

void Injector::add(const Fault& fault) {
  CHECK(options_.takes_more);
  if (healed_) return;
  plan_.faults.push_back(fault);
  active_.push_back(std::make_unique<Active>(*this, fault));
  if (number(fault.begin.node) < deeds_.size()) await(fault.begin);
  if (armed_) schedule(*active_.back());
}

void Injector::offer(FunctionCandidates candidates) {
  CHECK(options_.takes_more && functions_ != nullptr);
  functions_->offer(std::move(candidates));
}

FunctionRecord Injector::function_record() const {
  return functions_ == nullptr ? FunctionRecord() : functions_->record();
}

void Injector::withdraw_waiting() { reduce_to({}); }

void Injector::reduce_to(const FaultPlan& plan) {
  for (size_t i = active_.size(); i-- > 0;) {
    if (active_[i]->fired || active_[i]->doomed || active_[i]->is_entered) continue;
    const auto kept = std::ranges::find(plan.faults, plan_.faults[i].id, &Fault::id);
    if (kept != plan.faults.end()) {
      plan_.faults[i].duration = active_[i]->fault.duration = kept->duration;
      continue;
    }
    world_.scheduler().cancel(*active_[i]);
    active_.erase(active_.begin() + static_cast<ptrdiff_t>(i));
    plan_.faults.erase(plan_.faults.begin() + static_cast<ptrdiff_t>(i));
  }
}

void Injector::cut_short(uint32_t id, Time end, Duration at_least) {
  end += delay_;
  for (size_t i = 0; i < active_.size(); ++i) {
    Active& active = *active_[i];
    Fault& fault = active.fault;
    // A fault that is only just beginning is not pending yet.
    if (fault.id != id || !active.applied || !active.pending() || active.effects.step != nullptr)
      continue;
    const Time begun = active.ends - fault.duration;
    end = std::max(end, begun + at_least);
    if (end >= active.ends) return;
    plan_.faults[i].duration = fault.duration = end - begun;
    active.ends = end;
    world_.scheduler().cancel(active);
    world_.scheduler().schedule(active, end);
  }
}

Duration Injector::prolongation() const {
  return options_.programs == nullptr ? Duration::zero() : options_.programs->prolongation;
}

uint64_t Injector::fired(FaultKind kind) const {
  const ProgramFaults* const programs = options_.programs.get();
  if (programs != nullptr && programs->members != nullptr && is_member_change(kind))
    return programs->members->completed(kind);
  const FaultInfo& row = info(kind);
  return row.fired != nullptr ? row.fired(world_) : fired_[static_cast<size_t>(kind)];
}

FaultPlan Injector::applied() const {
  FaultPlan result;
  for (size_t i = 0; i < active_.size(); ++i) {
    if (active_[i]->fired || active_[i]->is_entered) result.faults.push_back(plan_.faults[i]);
  }
  return result;
}

EventKinds Injector::interests() const {
  const auto any_fault = [this](auto holds) {
    return options_.takes_more || std::any_of(plan_.faults.begin(), plan_.faults.end(), holds);
  };
  EventKinds kinds(EventKind::kDiskSubmit, EventKind::kFault);
  const bool seeks_leader =
      options_.leads && any_fault([](const Fault& fault) { return fault.targets.empty(); });
  if (seeks_leader) kinds = kinds.with(EventKind::kProbe).with(EventKind::kCrash);
  const auto waits_for = [&](Deed deed) {
    return any_fault([deed](const Fault& fault) { return fault.begin.deed == deed; });
  };
  const bool rare = waits_for(Deed::kRareStep);
  if (rare || waits_for(Deed::kSend)) kinds = kinds.with(EventKind::kSend);
  if (rare || waits_for(Deed::kReceive)) kinds = kinds.with(EventKind::kReceive);
  return kinds;
}

void Injector::on_event(const TraceEvent& event) {
  switch (event.kind) {
    case EventKind::kDiskSubmit: return count(event, Deed::kDiskOperation);
    case EventKind::kSend: return count(event, Deed::kSend);
    case EventKind::kReceive: return count(event, Deed::kReceive);
    case EventKind::kFault: return count_fault(event);
    case EventKind::kCrash:
      if (leader_ == event.node) leader_.reset();
      return;
    default: break;
  }
  if (const auto leads = options_.leads(event)) {
    if (*leads) {
      leader_ = event.node;
    } else if (leader_ == event.node) {
      leader_.reset();
    }
  }
}

void Injector::count(const TraceEvent& event, Deed deed) {
  count(event.node, deed);
  const bool counts_rare = deeds(event.node, Deed::kRareStep).awaited != 0 || options_.takes_more;
  if (counts_rare && !healed_ && is_rare(event, deed)) count(event.node, Deed::kRareStep);
}

// One of the first times that a machine does this since it started: sends that type of message, or
// asks something of that file.
bool Injector::is_rare(const TraceEvent& event, Deed deed) {
  constexpr uint32_t kRare = 3;
  const uint64_t process =
      uint64_t{number(event.node)} << 32 | uint64_t{number(world_.node(event.node).incarnation())};
  uint32_t& times = done_[{process, quick_hash(event.name) + static_cast<uint64_t>(deed)}];
  return times < kRare && ++times != 0;
}

void Injector::await(const Trigger& trigger) {
  Deeds& done = deeds(trigger.node, trigger.deed);
  if (trigger.nth <= done.count) return;
  if (done.awaited == 0 || trigger.nth < done.awaited) done.awaited = trigger.nth;
}

void Injector::count(NodeId node, Deed deed) {
  Deeds& done = deeds(node, deed);
  if (++done.count == done.awaited && !healed_) [[unlikely]]
    reach(node, deed);
}

// The count that was awaited.
void Injector::reach(NodeId node, Deed deed) {
  const uint64_t count = std::exchange(deeds(node, deed).awaited, 0);
  for (const auto& active : active_) {
    const Trigger& trigger = active->fault.begin;
    if (trigger.deed != deed || trigger.node != node) continue;
    await(trigger);
    if (trigger.nth != count || active->over || active->applied || active->pending()) continue;
    set_off(*active);
  }
}

// Faults begin between two events. What a process does after the deed and before it dies must not
// happen any more.
void Injector::set_off(Active& active) {
  world_.scheduler().schedule_in(active, Duration::zero());
  const Fault& fault = active.fault;
  const NodeId doer = fault.begin.node;
  const bool hit =
      std::find(fault.targets.begin(), fault.targets.end(), doer) != fault.targets.end();
  Node& node = world_.node(doer);
  if (!info(fault.kind).kills || !hit || !node.up() || node.doomed() || !may_begin(fault)) return;
  active.doomed = true;
  node.doom();
}

void Injector::count_fault(const TraceEvent& event) {
  if (const FaultInfo* row = find_fault(event.name)) ++fired_[static_cast<size_t>(row->kind)];
}

// --- Bounds ---

bool Injector::serves(NodeId server) const {
  const Node& node = world_.node(server);
  if (!node.up() || node.paused()) return false;
  return std::none_of(active_.begin(), active_.end(), [&](const auto& active) {
    const std::vector<NodeId>& targets = active->fault.targets;
    return active->applied && takes_servers(cost_of(active->fault)) &&
           std::find(targets.begin(), targets.end(), server) != targets.end();
  });
}

bool Injector::has_power(NodeId server) const {
  return std::ranges::none_of(active_, [&](const auto& active) {
    return active->applied && active->effects.begin == effects::crash &&
           contains(active->fault.targets, server);
  });
}

uint32_t Injector::down_with(const std::vector<NodeId>& targets,
                             const std::vector<NodeId>& among) const {
  uint32_t down = 0;
  for (const NodeId server : among) {
    const bool hit = std::find(targets.begin(), targets.end(), server) != targets.end();
    if (hit || !serves(server)) ++down;
  }
  return down;
}

// Machines that are down already cannot be taken down: nothing would happen.
bool Injector::possible(const Fault& fault) const {
  if (fault.targets.empty()) return false;
  const FaultInfo& row = info(fault.kind);
  if (row.possible != nullptr && !row.possible(world_, fault.targets.front())) return false;
  const auto is_idle = [&](NodeId id) { return options_.programs->is_idle(id); };
  if (options_.programs != nullptr && row.aim == Aim::kServer && !is_member_change(fault.kind) &&
      std::ranges::all_of(fault.targets, is_idle))
    return false;
  if (!takes_servers(cost_of(fault))) return true;
  // The machine of a killed or paused server still has unsynced writes to lose.
  if (options_.programs != nullptr && fault.kind == FaultKind::kPowerLoss)
    return std::ranges::any_of(fault.targets, [&](NodeId id) { return has_power(id); });
  return std::any_of(fault.targets.begin(), fault.targets.end(),
                     [&](NodeId id) { return serves(id); });
}

bool Injector::within_servers(const Fault& fault, const Tolerance& tolerance) const {
  const Cost cost = cost_of(fault);
  if (!takes_servers(cost)) return true;
  if (cost == Cost::kPower && tolerance.survives_power_loss) return true;
  for (const ServerBudget& budget : tolerance.budgets) {
    if (down_with(fault.targets, budget.servers) > budget.servers_down) return false;
  }
  return down_with(fault.targets, options_.topology.servers) <= tolerance.servers_down;
}

bool Injector::within_disks(const Fault& fault, const Tolerance& tolerance) const {
  if (!takes_disks(cost_of(fault))) return true;
  std::set<NodeId> lost = disks_lost_;
  lost.insert(fault.targets.begin(), fault.targets.end());
  for (const ServerBudget& budget : tolerance.budgets) {
    const auto is_own = [&](NodeId server) { return contains(budget.servers, server); };
    if (std::count_if(lost.begin(), lost.end(), is_own) > budget.disks_lost) return false;
  }
  return lost.size() <= tolerance.disks_lost;
}

bool Injector::within_versions(const Fault& fault, const Tolerance& tolerance) const {
  return cost_of(fault) != Cost::kServerAndVersion || tolerance.goes_back;
}

// Drifts of one clock add up, and each may end before the others. What counts is how fast and how
// slow it may come to run by those that are on.
bool Injector::within_drift(const Fault& fault, const Tolerance& tolerance) const {
  constexpr int64_t kPerMillion = 1000;  // parts per billion
  return std::all_of(fault.targets.begin(), fault.targets.end(), [&](NodeId id) {
    const int64_t now = world_.node(id).clock().drift_ppb() / kPerMillion;
    int64_t slowest = now + std::min<int64_t>(fault.magnitude, 0);
    int64_t fastest = now + std::max<int64_t>(fault.magnitude, 0);
    for (const auto& active : active_) {
      const Fault& other = active->fault;
      if (!active->applied || cost_of(other) != Cost::kClockRate) continue;
      if (std::find(other.targets.begin(), other.targets.end(), id) == other.targets.end())
        continue;
      slowest -= std::max<int64_t>(other.magnitude, 0);
      fastest -= std::min<int64_t>(other.magnitude, 0);
    }
    return slowest >= -tolerance.clock_drift_ppm && fastest <= tolerance.clock_drift_ppm;
  });
}

bool Injector::within(const Fault& fault, const Tolerance& tolerance) const {
  switch (cost_of(fault)) {
    case Cost::kNothing: return true;
    case Cost::kClockRate: return within_drift(fault, tolerance);
    case Cost::kClockError:
      return std::chrono::microseconds(std::abs(fault.magnitude)) <= tolerance.clock_error;
    case Cost::kClockStands: return fault.duration <= tolerance.clock_error;
    case Cost::kServer:
    case Cost::kPower:
    case Cost::kDisk:
    case Cost::kServerAndDisk:
    case Cost::kServerAndVersion: break;
  }
  return within_servers(fault, tolerance) && within_disks(fault, tolerance) &&
         within_versions(fault, tolerance);
}

bool Injector::may_begin(const Fault& fault) const {
  if (!possible(fault) || !within(fault, options_.allowed)) return false;
  const std::optional<uint32_t>& most_lost = options_.allowed.servers_lost;
  if (!fault.for_good || !info(fault.kind).kills || !most_lost) return true;
  // With more servers lost for good, the run could not show whether the protocol makes progress.
  const std::vector<NodeId> before = lost_servers();
  std::set<NodeId> lost(before.begin(), before.end());
  for (const NodeId target : fault.targets) {
    if (contains(options_.allowed.vital, target)) return false;
    if (contains(options_.topology.servers, target)) lost.insert(target);
  }
  return lost.size() <= *most_lost;
}

void Injector::take(const Fault& fault) {
  const Cost cost = cost_of(fault);
  if (!within_servers(fault, options_.promised)) announce(Assumption::kServersUp, fault);
  const bool rest =
      takes_servers(cost) || takes_disks(cost)
          ? within_disks(fault, options_.promised) && within_versions(fault, options_.promised)
          : within(fault, options_.promised);
  if (!rest) announce(assumption_behind(cost), fault);
  if (takes_disks(cost)) disks_lost_.insert(fault.targets.begin(), fault.targets.end());
}

void Injector::announce(Assumption assumption, const Fault& fault) {
  if (!broken_.insert(assumption).second) return;
  world_.scheduler().stream().emit({.kind = EventKind::kAssumption,
                                    .node = fault.targets.front(),
                                    .id = fault.id,
                                    .value = static_cast<uint64_t>(assumption),
                                    .name = to_string(assumption)});
}

// --- One fault ---

bool Injector::resolve_targets(Fault& fault) const {
  if (!fault.targets.empty()) return true;
  std::optional<NodeId> leader = leader_;
  if (options_.programs != nullptr && !options_.programs->leaders.empty())
    leader = options_.programs->leaders.back();
  if (!leader) return false;
  fault.targets = {*leader};
  std::erase(fault.others, *leader);
  return true;
}

// Returns false if no node fits now. The plan gets the node too, so that a reproducer names it.
bool Injector::aim_member_change(Active& active) {
  const MemberChanges* const members = options_.programs->members;
  Fault drawn = active.fault;
  if (members == nullptr || !resolve_targets(drawn)) return false;
  const std::optional<NodeId> node = members->fitting_node(drawn.kind, drawn.targets.front());
  if (active.fault.targets.empty()) return node == drawn.targets.front();  // only the leader fits
  if (!node) return false;
  std::ranges::find(plan_.faults, drawn.id, &Fault::id)->targets = active.fault.targets = {*node};
  return true;
}

void Injector::begin(Active& active) {
  constexpr Duration kPauseOfWaitingChange = 100ms;
  if (healed_) return;
  Fault& fault = active.fault;
  ProgramFaults* const programs = options_.programs.get();
  if (fault.waits.any() && programs != nullptr && programs->cluster != nullptr) {
    if (queue_ == nullptr) queue_ = std::make_unique<FaultQueue>(*this);
    return queue_->enter(active);
  }
  if (programs != nullptr && is_member_change(fault.kind) && !aim_member_change(active)) {
    world_.scheduler().schedule_in(active, kPauseOfWaitingChange);
    return;
  }
  Stage stage{.world = world_, .fault = fault, .programs = programs};
  const bool is_aimed_at_leader = fault.targets.empty();
  if (!active.doomed && (!resolve_targets(fault) || !may_begin(fault) || lacks_files(stage))) {
    ++suppressed_;
    active.over = true;
    return;
  }
  if (programs != nullptr && is_aimed_at_leader) ++programs->strikes_at_leader;
  take(fault);
  active.applied = active.fired = true;
  ++fired_[static_cast<size_t>(fault.kind)];
  emit(EventKind::kFaultBegin, fault);
  Scheduler& scheduler = world_.scheduler();
  const FaultInfo& row = active.effects;
  active.ends = fault.for_good || row.ends_itself ? kNever : scheduler.now() + fault.duration;
  row.begin(stage);
  await_next(active, stage.next);
}

void Injector::await_next(Active& active, Duration step) {
  if (step == Duration::zero() && active.effects.ends_itself) return end(active);
  Scheduler& scheduler = world_.scheduler();
  const Time next = step > Duration::zero() ? scheduler.now() + step : kNever;
  const Time due = std::min(active.ends, next);
  if (due != kNever) scheduler.schedule(active, due);
}

void Injector::advance(Active& active) {
  Scheduler& scheduler = world_.scheduler();
  if (scheduler.now() >= active.ends) {
    end(active);
    return;
  }
  Stage stage{.world = world_,
              .fault = active.fault,
              .step = ++active.step,
              .programs = options_.programs.get()};
  active.effects.step(stage);
  await_next(active, stage.next);
}

void Injector::end(Active& active) {
  active.applied = false;
  active.over = true;
  emit(EventKind::kFaultEnd, active.fault);
  Stage stage{.world = world_,
              .fault = active.fault,
              .step = active.step,
              .programs = options_.programs.get()};
  if (const auto lift = active.effects.end) lift(stage);
}

void Injector::emit(EventKind kind, const Fault& fault) {
  if (options_.programs != nullptr && !spoils_only_replies(fault.kind))
    options_.programs->latest_change = world_.scheduler().now();
  const std::string text = describe(fault, [this](NodeId id) { return world_.name_of(id); });
  world_.scheduler().stream().emit({.kind = kind,
                                    .node = fault.targets.front(),
                                    .id = fault.id,
                                    .value = static_cast<uint64_t>(fault.magnitude),
                                    .name = to_string(fault.kind),
                                    .bytes = text});
}

}  // namespace seedbed
