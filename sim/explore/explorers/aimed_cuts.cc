#include "sim/explore/explorers/aimed_cuts.h"

#include <algorithm>
#include <array>
#include <string>
#include <utility>

#include "sim/explore/explorers/aimed_faults.h"
#include "sim/run/defaults.h"
#include "sim/run/plan/nodes.h"
#include "sim/run/roles/program_roles.h"
#include "sim/run/script.h"
#include "sim/world/sites.h"

namespace seedbed {
namespace {

// Urgent moments open the hunt. The others get one in every few trials.
constexpr uint64_t kMaxOpeningCuts = 4;
constexpr uint64_t kTrialsPerCut = 3;

std::string time_in_words(const explore::RiskyMoment& moment, Duration later) {
  return duration_in_words(Duration(moment.time_ns()) + later);
}

// Checkers and eventual models judge only whole runs.
bool is_decided_by_a_read(const run::Scenario& data) {
  return data.has_history() && data.checker().empty() && data.history().consistency() != "eventual";
}

}  // namespace

Scenario scenario_of_cuts(const Scenario& scenario, uint64_t seed) {
  Scenario resolved = resolve(scenario, seed);
  set_field(resolved, "options.supervision.stall_percent=0");
  return resolved;
}

// Replicas may still have what one of them has acknowledged to a client, so all lose their power.
const run::Dose* dose_for(const explore::RiskyMoment& moment, const run::Scenario& resolved) {
  const run::Role* const role = role_of(resolved, NodeId{moment.server()});
  if (role == nullptr) return nullptr;
  std::array kinds{"crash", "power_loss"};
  if (moment.answers_client() && count_of(*role) > 1) kinds = {"power_loss", "crash"};
  for (const char* const kind : kinds) {
    for (const run::Dose& dose : resolved.faults().dose()) {
      if (dose.fault() == kind && can_aim(dose) && !dose.leader() &&
          (dose.role().empty() || dose.role() == role->name()))
        return &dose;
    }
  }
  return nullptr;
}

AimedCuts::AimedCuts(const Scenario& scenario, explore::ControlRecord calm, Runner& runner,
                     Brancher& brancher)
    : calm_(std::move(calm)),
      runner_(runner),
      brancher_(brancher),
      confirmation_(runner),
      trunk_(make_trunk(scenario_of_cuts(scenario, calm_.seed()), calm_.seed())) {}

const explore::RiskyMoment* AimedCuts::moment_of(uint64_t seed) const {
  const auto opening = std::min<uint64_t>(
      std::ranges::count_if(calm_.moment(), &explore::RiskyMoment::is_urgent), kMaxOpeningCuts);
  uint64_t position = seed - calm_.seed();
  if (position >= opening) {
    if ((position - opening + 1) % kTrialsPerCut != 0) return nullptr;
    position = opening + (position - opening) / kTrialsPerCut;
  }
  if (position >= static_cast<uint64_t>(calm_.moment_size())) return nullptr;
  return &calm_.moment(static_cast<int>(position));
}

std::optional<Trial> AimedCuts::plan(uint64_t seed) {
  planned_ = moment_of(seed);
  const run::Dose* const dose =
      planned_ == nullptr ? nullptr : dose_for(*planned_, trunk_->scenario.data);
  if (dose == nullptr) return std::nullopt;
  Trial trial{.strategy = Strategy::kCrashPoints, .trunk = trunk_};
  // The first branch changes nothing. All cuts share it, and so it gets the snapshot.
  const auto earliest =
      std::ranges::min_element(calm_.moment(), {}, &explore::RiskyMoment::time_ns);
  trial.branches.emplace_back().set_from(time_in_words(*earliest, 0ns));
  run::Branch& cut = trial.branches.emplace_back();
  cut.set_from(time_in_words(*planned_, 1ns));
  *cut.mutable_draws() = fault_at(*planned_, *dose);
  cut.mutable_draws()->set_seed(seed);
  return trial;
}

run::FaultDraws AimedCuts::fault_at(const explore::RiskyMoment& moment,
                                    const run::Dose& dose) const {
  const Scenario& scenario = trunk_->scenario;
  run::FaultDraws draws;
  run::PlannedFault& fault = *draws.add_fault();
  fault.set_id(1);
  fault.set_fault(dose.fault());
  fault.set_from(time_in_words(moment, 2ns));
  fault.set_lasts(duration_in_words(VALUE_OR_DEFAULT(dose, duration_ms).min() * 1ms));
  const NodeNames names(scenario);
  for (uint32_t server = 1; server <= servers_of(scenario.data); ++server) {
    const bool is_in_dose =
        dose.role().empty() || dose.role() == role_of(scenario.data, NodeId{server})->name();
    if (server == moment.server() || (dose.fault() == "power_loss" && is_in_dose))
      fault.add_target(names.name(NodeId{server}));
  }
  set_odds(sites::kUnsyncedWrite.name(), 1000, draws);
  set_odds(sites::kUnsyncedName.name(), 1000, draws);
  set_odds("", 0, draws);  // of all other sites
  return draws;
}

TrialResult AimedCuts::run(const Trial& trial) {
  TrialResult tried;
  // The first urgent cut is likely to hit, and a finding needs a whole run without a snapshot.
  if (planned_ == &calm_.moment(0) && planned_->is_urgent()) {
    const run::Script script = script_of(*trunk_, trial.branches);
    tried.result =
        runner_.run(trunk_->scenario, trunk_->seed, {.script = &script, .log_choices = true});
    confirmation_.confirm_logged(trial, tried);
    return tried;
  }
  BranchOptions options;
  if (planned_->has_key() && is_decided_by_a_read(trunk_->scenario.data))
    options.until_read_of = planned_->key();
  tried.result = brancher_.run(trunk_, trial.branches, options);
  confirmation_.confirm(trial, tried);
  return tried;
}

}  // namespace seedbed
