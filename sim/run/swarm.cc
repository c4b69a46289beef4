// Swarm: one function that draws what can go wrong in a run, from everything that the protocol
// promises to survive.
//
// Each fault is in or out, and how many are in differs from run to run, so that runs differ in kind
// and not only in detail: a run with one fault at its worst finds what a run with a little of
// everything hides (Groce et al., "Swarm Testing", ISSTA 2012).
#include <algorithm>

#include "sim/core/choice.h"
#include "sim/core/random.h"
#include "sim/fault/catalogue.h"
#include "sim/run/plan/dose_rules.h"
#include "sim/run/plan/nodes.h"
#include "sim/run/rates.h"
#include "sim/run/roles/program_roles.h"
#include "sim/run/scenario.h"
#include "sim/run/simulation.h"

namespace seedbed {
namespace {

constexpr Site kIn("swarm.in", ChoiceClass::kShape);
constexpr Site kShare("swarm.share", ChoiceClass::kShape);
constexpr Site kHowMuch("swarm.how_much", ChoiceClass::kShape);
constexpr Site kSlots("swarm.slots", ChoiceClass::kShape);
constexpr Site kAtDisk("swarm.at_disk_operation", ChoiceClass::kShape);
constexpr Site kAtRareStep("swarm.at_rare_step", ChoiceClass::kShape);
constexpr Site kAtMessage("swarm.at_message", ChoiceClass::kShape);
constexpr Site kForGood("swarm.for_good", ChoiceClass::kShape);

bool survives(const Tolerance& promised, Cost cost) {
  switch (cost) {
    case Cost::kNothing: return true;
    case Cost::kServer: return promised.servers_down > 0;
    case Cost::kPower: return promised.survives_power_loss;
    case Cost::kDisk:
    case Cost::kServerAndDisk: return promised.disks_lost > 0;
    case Cost::kServerAndVersion: return promised.servers_down > 0 && promised.goes_back;
    case Cost::kClockRate: return promised.clock_drift_ppm > 0;
    case Cost::kClockError:
    case Cost::kClockStands: return promised.clock_error > Duration::zero();
  }
  return false;
}

// A dose of no slots.
bool is_left_out(const run::Scenario& data, std::string_view fault) {
  for (const run::Dose& dose : data.faults().dose()) {
    if (dose.fault() == fault && dose.has_slots() && dose.slots() == 0) return true;
  }
  return false;
}

// Whether there is anybody whom it could hit.
bool has_targets(const Scenario& scenario, Aim aim) {
  if (aim == Aim::kClient) return clients_of(scenario.data) > 0;
  if (aim == Aim::kZone || aim == Aim::kZoneSplit) return scenario.data.zones() > 1;
  return aim != Aim::kLeader || scenario.protocol->leads != nullptr;
}

class Swarm {
 public:
  Swarm(Scenario& scenario, uint64_t seed, const Tolerance& promised)
      : scenario_(scenario), data_(scenario.data), choices_(seed), promised_(promised) {
    const std::vector<VersionSpec>& earlier = scenario.protocol->earlier;
    if (!earlier.empty()) oldest_version_ = earlier.front().name;
  }

  void draw() {
    // So many of eight faults are in: few, as a rule, and now and then half of them.
    const uint64_t share = 1 + below(choices_.ambient(kShare, choices_.scope("run"), 0), 4);
    for (const FaultInfo& fault : fault_catalogue()) {
      if (fault.group == FaultGroup::kApplication || fault.only_by_name) continue;
      if (!fault.in_swarms && !data_.swarm_all()) continue;
      const Scope scope = choices_.scope(fault.name);
      if (below(choices_.ambient(kIn, scope, 0), 8) >= share) continue;
      fault.is_rate() ? draw_rate(fault, scope) : draw_dose(fault, scope);
    }
  }

 private:
  void draw_rate(const FaultInfo& fault, Scope scope) {
    if (fault.site.empty() || is_set(fault)) return;
    // Only built-in clients repeat requests and overlook answers on demand.
    if (fault.group == FaultGroup::kClient && has_own_workload(data_)) return;
    set_rate(
        data_, fault,
        between(choices_.ambient(kHowMuch, scope, 0), fault.magnitude.min, fault.magnitude.max));
  }

  bool is_set(const FaultInfo& fault) const {
    const std::vector<RateSetting> settings = rate_settings(data_);
    return std::any_of(settings.begin(), settings.end(),
                       [&](const RateSetting& setting) { return setting.fault == &fault; });
  }

  void draw_dose(const FaultInfo& fault, Scope scope) {
    if (is_left_out(data_, fault.name) || !survives(promised_, fault.cost)) return;
    if (!has_targets(scenario_, fault.aim)) return;
    if (fault.needs_versions && oldest_version_.empty()) return;
    if (!understands(*scenario_.protocol, fault) || !fits_roles(scenario_, fault)) return;
    run::Dose& dose = *data_.mutable_faults()->add_dose();
    dose.set_fault(std::string(fault.name));
    dose.set_slots(static_cast<int32_t>(
        1 + below(choices_.ambient(kSlots, scope, 0), std::max<uint64_t>(fault.slots, 1))));
    dose.mutable_duration_ms()->set_min(fault.duration_ms.min);
    dose.mutable_duration_ms()->set_max(fault.duration_ms.max);
    dose.mutable_magnitude()->set_min(fault.magnitude.min);
    dose.mutable_magnitude()->set_max(fault.magnitude.max);
    draw_triggers(fault, scope, dose);
    if (may_stay(fault) && below(choices_.ambient(kForGood, scope, 0), 2) == 0) {
      dose.set_for_good_percent(30);
    }
    // There is nothing to upgrade to if all begin with the present version.
    if (fault.kind == FaultKind::kUpgrade && data_.start_version().empty()) {
      data_.set_start_version(oldest_version_);
    }
  }

  // True if the fault may take a server away for good.
  bool may_stay(const FaultInfo& fault) const {
    return data_.swarm_all() && fault.kills && fault.cost == Cost::kServer &&
           promised_.servers_lost.value_or(promised_.servers_down) > 0;
  }

  void draw_triggers(const FaultInfo& fault, Scope scope, run::Dose& dose) {
    if (fault.kills) {
      dose.set_at_message_percent(
          static_cast<int32_t>(between(choices_.ambient(kAtMessage, scope, 0), 0, 50)));
    }
    if (fault.kills && data_.swarm_all()) {
      dose.set_at_rare_step_percent(
          static_cast<int32_t>(between(choices_.ambient(kAtRareStep, scope, 0), 0, 80)));
    }
    if (fault.cost != Cost::kServer) return;
    dose.set_at_disk_operation_percent(
        static_cast<int32_t>(between(choices_.ambient(kAtDisk, scope, 0), 0, 100)));
    dose.set_max_disk_operation(1500);
  }

  const Scenario& scenario_;
  run::Scenario& data_;  // of that
  Choices choices_;
  const Tolerance& promised_;
  std::string oldest_version_;  // empty if there is but one
};

}  // namespace

void draw_swarm(Scenario& scenario, uint64_t seed) {
  const Tolerance promised = scenario.protocol->survives(make_setup(scenario));
  Swarm(scenario, seed, promised).draw();
  scenario.data.set_swarm(false);  // it is resolved
  scenario.data.set_swarm_all(false);
}

}  // namespace seedbed
