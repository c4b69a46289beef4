#include "sim/run/branch/steering.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/core/check.h"
#include "sim/run/branch/function_draws.h"
#include "sim/run/plan/fault_mix.h"
#include "sim/run/plan/phases.h"
#include "sim/run/plan/subject.h"
#include "sim/run/roles/setup_phase.h"
#include "sim/run/script.h"
#include "sim/workload/sites.h"
#include "sim/world/sites.h"

namespace seedbed {
namespace {

// The id of a fault is its kind times 1000, plus its slot. The faults of later branches, and those
// of rules, have ranges of their own.
constexpr uint32_t kIdsOfABranch = 1'000'000;
constexpr uint32_t kFirstIdOfRules = 500'000;
constexpr int kMaxBranches = 1000;

constexpr uint64_t kWakeupSite = hash_bytes("kernel.wakeup");

bool decides_order(const Site& site) {
  return site.hash() == sites::kLatency.hash() || site.hash() == sites::kDiskLatency.hash() ||
         site.hash() == kWakeupSite;
}

// The bits of a delay whose length grows with `priority`, from the shortest that its distribution
// has to about ten times the mean. Delay::sample() takes their logarithm.
uint64_t delay_bits(uint64_t priority) {
  constexpr uint64_t kMaxHalvings = 16;
  const uint64_t squared = below(priority, priority | 1);
  return ~(priority >> 1) >> below(squared, kMaxHalvings);
}

// Makes `server` the only server among the targets of a drawn fault. Clients keep their sides. The
// aim of the dose goes first.
void aim_at(NodeId server, const Topology& topology, const FaultDose& dose, Fault& fault) {
  const Aim aim = info(fault.kind).aim;
  if (aim != Aim::kServer && aim != Aim::kLinks && aim != Aim::kSplit && aim != Aim::kHub) return;
  if (dose.at_leader || !contains(topology.nodes_in(dose.role), server)) return;
  if (!dose.role.empty()) {
    if (aim == Aim::kHub) return;
    fault.targets = {server};
    if (aim != Aim::kServer) fault.others = topology.nodes_in(dose.peer);
    std::erase(fault.others, server);
    return;
  }
  const auto is_server = [&](NodeId node) { return contains(topology.servers, node); };
  std::erase_if(fault.targets, is_server);
  fault.targets.insert(fault.targets.begin(), server);
  if (aim == Aim::kServer) return;
  std::erase_if(fault.others, is_server);
  std::vector<NodeId> rest = topology.servers;
  std::erase(rest, server);
  fault.others.insert(fault.others.begin(), rest.begin(), rest.end());
}

FaultPlan certain_faults(const run::FaultDraws& draws, const Scenario& scenario) {
  if (draws.fault().empty()) return {};
  run::Script lines;
  *lines.mutable_fault() = draws.fault();
  return plan_from(lines, NodeNames(scenario));
}

void validate_dose(const run::Dose& dose, const Scenario& scenario) {
  Scenario with_dose = scenario;
  *with_dose.data.mutable_faults()->add_dose() = dose;
  validate(with_dose, "branch");
}

}  // namespace

Steering::Steering(const Scenario& scenario, Choices& choices, Injector& injector)
    : scenario_(scenario),
      choices_(choices),
      injector_(injector),
      faults_begin_(kStart + faults_begin(scenario.data)),
      origin_(counts_from_setup(scenario.data) ? std::nullopt : std::optional(Duration::zero())),
      steps_(subject_of(scenario).is_black_box ? scenario.protocol->message_name : nullptr) {}

Steering::~Steering() { choices_.set_policy(nullptr); }

void Steering::follow(const run::Branch& branch) {
  const Time from = time_of(branch);
  if (branch.has_seed()) {
    choices_.reseed(branch.seed());
    priority_seed_ = branch.seed();
    priorities_ = branch.priorities();
  }
  if (branch.has_draws()) draw_faults(branch.draws(), from);
  const bool biased = priorities_ != run::Branch::NONE || !foci_.empty();
  const bool healed = from > kStart + faults_end(scenario_.data);
  choices_.set_policy(biased && !healed ? static_cast<const ChoicePolicy*>(this) : nullptr);
}

void Steering::draw_faults(const run::FaultDraws& draws, Time from) {
  choices_.draw_faults(draws.seed());
  fault_seed_ = draws.seed();
  rule_draws_ = 0;
  injector_.withdraw_waiting();
  draw_doses(draws, from);
  for (Fault& fault : certain_faults(draws, scenario_).faults) add(std::move(fault));
  if (scenario_.data.faults().in_functions() && subject_of(scenario_).has_own_io)
    injector_.offer(candidates_of(draws, injector_.topology(), std::max(from, faults_begin_)));
  ++branches_with_draws_;
  rules_.clear();
  for (const run::FaultRule& line : draws.rule()) {
    Rule& rule = rules_.emplace_back(Rule{.dose = dose_from(line.dose()),
                                          .steps = {line.step().begin(), line.step().end()},
                                          .max_delay_steps = line.max_delay_steps(),
                                          .target = line.target(),
                                          .replaces = line.replaces(),
                                          .one_request_in = line.one_request_in()});
    std::sort(rule.steps.begin(), rule.steps.end());
  }
  foci_.clear();
  for (const run::Focus& focus : draws.focus()) {
    foci_.push_back({.prefix = focus.site(),
                     .scopes = Ratio(focus.scopes_percent(), 100),
                     .odds = Ratio::permille(focus.odds_permille())});
  }
}

void Steering::draw_doses(const run::FaultDraws& draws, Time from) {
  if (draws.dose().empty()) return;
  FaultMix mix = fault_mix_of(scenario_.data);
  mix.doses.clear();
  for (const run::Dose& dose : draws.dose()) mix.doses.push_back(dose_from(dose));
  Choices choices(draws.seed());
  for (Fault& fault : draw_plan(choices, mix, injector_.topology()).faults) {
    if (fault.begin.by_time() && fault.begin.at < from) continue;
    fault.id += branches_with_draws_ * kIdsOfABranch;
    add(std::move(fault));
  }
}

// The ids of a plan are unique.
void Steering::add(Fault fault) {
  const std::vector<Fault>& planned = injector_.plan().faults;
  while (std::any_of(planned.begin(), planned.end(),
                     [&](const Fault& other) { return other.id == fault.id; })) {
    fault.id = kFirstIdOfRules + ++rule_faults_;
  }
  injector_.add(fault);
}

EventKinds Steering::interests() const {
  const EventKinds kinds = StepTracker::interests().with(EventKind::kHeal);
  return subject_of(scenario_).is_black_box
             ? kinds.with(EventKind::kChoice).with(EventKind::kInvoke)
             : kinds;
}

void Steering::on_event(const TraceEvent& event) {
  if (event.kind == EventKind::kHeal) choices_.set_policy(nullptr);
  if (!origin_) origin_ = origin_in(event);
  if (origin_ && begins_request(event)) on_request(event.time - *origin_);
  if (event.kind == EventKind::kChoice || !contains(injector_.topology().servers, event.node))
    return;
  const std::optional<NodeStep> step = steps_.step_of(event);
  if (!step || !origin_ || event.time < kStart + *origin_) return;
  TraceEvent shifted = event;
  shifted.time -= *origin_;
  if (watcher_ != nullptr) watcher_->on_step(shifted, *step);
  for (Rule& rule : rules_) advance(rule, shifted, *step);
}

void Steering::on_request(Time time) {
  if (time < faults_begin_) return;
  for (Rule& rule : rules_) {
    if (rule.one_request_in > 0 && rule.steps_left == 0 &&
        below(draw_for_rule(), rule.one_request_in) == 0)
      rule.steps_left = 1 + below(draw_for_rule(), uint64_t{rule.max_delay_steps} + 1);
  }
}

void Steering::advance(Rule& rule, const TraceEvent& event, const NodeStep& step) {
  if (rule.dose.slots == 0) return;
  const bool matches = std::binary_search(rule.steps.begin(), rule.steps.end(), step.id);
  if (matches) rule.last_actor = event.node;
  if (event.time < faults_begin_ || !injector_.is_at_work() || event.time == last_fired_) return;
  if (rule.one_request_in > 0) {
    if (rule.steps_left == 0) return;
  } else if (rule.awaited != event.node) {
    if (matches ? !rule.dose.odds.holds(draw_for_rule()) : !restarts(rule, event)) return;
    rule.awaited = event.node;
    // Short delays are more likely: the steps right after a rare one are rare too.
    const uint64_t bound = 1 + below(draw_for_rule(), uint64_t{rule.max_delay_steps} + 1);
    rule.steps_left = 1 + below(draw_for_rule(), bound);
  }
  if (--rule.steps_left == 0) fire(rule, event);
}

// The steps of a rule may occur only after a fault, as an election does. So while no fault of a
// rule is in effect, one that replaces also strikes the server that matched last.
bool Steering::restarts(const Rule& rule, const TraceEvent& event) {
  constexpr Ratio kOddsOfAStep(1, 32);
  if (!rule.replaces || event.time < last_fault_ends_) return false;
  if (rule.last_actor != kWorld && rule.last_actor != event.node) return false;
  return kOddsOfAStep.holds(draw_for_rule());
}

// The fault begins after this instant, so that a line with its time replays it exactly.
void Steering::fire(Rule& rule, const TraceEvent& event) {
  --rule.dose.slots;
  rule.awaited = kWorld;
  last_fired_ = event.time;
  if (rule.replaces) injector_.cut_short(last_rule_fault_, event.time + 1ns, last_min_duration_);
  FaultMix mix{.doses = {rule.dose}, .begin = event.time + 2ns, .end = event.time + 2ns};
  FaultDose& dose = mix.doses.front();
  dose.slots = 1;
  dose.odds = Ratio(1, 1);
  dose.triggered_by_disk = dose.triggered_by_message = dose.triggered_by_rare_step = Ratio();
  Choices choices(draw_for_rule());
  const Topology& topology = injector_.topology();
  for (Fault& fault : draw_plan(choices, mix, topology).faults) {
    const bool at_peer =
        rule.target == run::FaultRule::PEER && contains(topology.servers, event.peer);
    if (rule.target != run::FaultRule::ANY)
      aim_at(at_peer ? event.peer : event.node, topology, dose, fault);
    if (rule.replaces) fault.duration = dose.max_duration;
    fault.id = last_rule_fault_ = kFirstIdOfRules + ++rule_faults_;
    last_fault_ends_ = event.time + fault.duration;
    last_min_duration_ = dose.min_duration;
    add(std::move(fault));
  }
}

uint64_t Steering::ambient(const Site& site, Scope scope, uint64_t bits) const {
  if (priorities_ == run::Branch::NONE || !decides_order(site)) return bits;
  if (priorities_ == run::Branch::POS) return delay_bits(bits);
  // The low bits differ from draw to draw, so that two events of a scope do not tie.
  constexpr uint64_t kJitter = (uint64_t{1} << 56) - 1;
  const uint64_t priority = scramble(mix(priority_seed_ ^ site.hash(), scope.hash));
  return delay_bits((priority & ~kJitter) | (bits & kJitter));
}

Ratio Steering::odds(const Site& site, Scope scope, Ratio odds) const {
  for (const SiteFocus& focus : foci_) {
    if (!site.name().starts_with(focus.prefix)) continue;
    if (focus.scopes.holds(scramble(mix(fault_seed_ ^ site.hash(), scope.hash)))) return focus.odds;
  }
  return odds;
}

uint64_t Steering::thread_priority(Scope thread, uint64_t step) const {
  if (priorities_ == run::Branch::NONE) return 0;
  const uint64_t of_thread = mix(priority_seed_, thread.hash);
  return scramble(priorities_ == run::Branch::POS ? mix(of_thread, step) : of_thread);
}

bool begins_request(const TraceEvent& event) {
  return event.kind == EventKind::kInvoke ||
         (event.kind == EventKind::kChoice && event.name == sites::kTurnEvent);
}

bool draws_faults(const run::Script& script) {
  return std::any_of(script.branch().begin(), script.branch().end(),
                     [](const run::Branch& branch) { return branch.has_draws(); });
}

void remove_draws(run::Script& script) {
  auto& branches = *script.mutable_branch();
  branches.erase(std::remove_if(branches.begin(), branches.end(),
                                [](const run::Branch& branch) { return !branch.has_seed(); }),
                 branches.end());
  for (run::Branch& branch : branches) branch.clear_draws();
}

void validate_branches(const run::Script& script, const Scenario& scenario) {
  validate_function_lines(script, scenario);
  if (script.branch_size() > kMaxBranches)
    throw ConfigError(fmt::format("branch: there may be {} at most", kMaxBranches));
  Time last = kStart;
  for (const run::Branch& branch : script.branch()) {
    if (time_of(branch) < last) {
      throw ConfigError(
          fmt::format("branch: {} is earlier than the branch before it", branch.from()));
    }
    last = time_of(branch);
    const run::FaultDraws& draws = branch.draws();
    for (const run::Dose& dose : draws.dose()) validate_dose(dose, scenario);
    for (const run::FaultRule& rule : draws.rule()) validate_dose(rule.dose(), scenario);
    if (draws.functions().has_dose()) validate_dose(draws.functions().dose(), scenario);
    if (draws.functions().has_after_pause())
      validate_dose(draws.functions().after_pause(), scenario);
    validate_function_draws(draws.functions());
    for (const Fault& fault : certain_faults(draws, scenario).faults) {
      if (fault.begin.at < last) throw ConfigError("branch: a fault is due before its branch");
    }
  }
}

}  // namespace seedbed
