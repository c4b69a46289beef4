#include "sim/explore/reproducer/replay/nearby_schedules.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <map>
#include <utility>

#include "sim/core/hash.h"
#include "sim/explore/reproducer/replay/program_paths.h"
#include "sim/run/branch/steering.h"
#include "sim/run/defaults.h"
#include "sim/run/plan/clients_only.h"
#include "sim/run/plan/phases.h"
#include "sim/run/rates.h"
#include "sim/run/simulation.h"
#include "sim/world/sites.h"

namespace seedbed {
namespace {

// The present scenario with as much of the recorded configuration as its draws still allow.
Scenario resolved_like(const Reproducer& reproducer, const Scenario& present) {
  constexpr uint64_t kMaxTries = 200;
  const auto& wanted = reproducer.scenario.data.drawn();
  const auto matches = [&](const Scenario& resolved) {
    const auto& drawn = resolved.data.drawn();
    return std::count_if(wanted.begin(), wanted.end(), [&](const std::string& setting) {
      return std::find(drawn.begin(), drawn.end(), setting) != drawn.end();
    });
  };
  Scenario best = resolve(present, reproducer.seed);
  for (uint64_t seed = 1; seed <= kMaxTries && matches(best) < wanted.size(); ++seed) {
    Scenario other = resolve(present, seed);
    if (matches(other) > matches(best)) best = std::move(other);
  }
  if (is_clients_only(reproducer.scenario)) keep_client_checks(best);
  return best;
}

// The names of a scenario's nodes, by role. Nodes without a role go by the first letter of their
// names.
std::map<std::string, std::vector<std::string>> nodes_by_role(const Scenario& scenario) {
  const std::vector<std::string> names = node_names(scenario);
  const std::vector<std::string> parts = node_parts(scenario);
  std::map<std::string, std::vector<std::string>> nodes;
  for (size_t id = 1; id < names.size(); ++id) {
    const bool is_service = id >= parts.size();
    nodes[is_service ? names[id] : names[id].substr(0, 1) + parts[id]].push_back(names[id]);
  }
  return nodes;
}

// Maps the recorded nodes to the present ones that have the same position in the same role.
class NodeRenaming {
 public:
  NodeRenaming(const Reproducer& reproducer, const Scenario& present) {
    const auto now = nodes_by_role(present);
    const auto then = nodes_by_role(reproducer.scenario);
    is_identity_ = now == then;
    for (const auto& [role, nodes] : then) {
      const auto found = now.find(role);
      for (size_t i = 0; i < nodes.size(); ++i) {
        if (found == now.end()) {  // the role may have been renamed
          const std::vector<std::string> all = node_names(present);
          if (std::count(all.begin(), all.end(), nodes[i]) > 0) names_[nodes[i]] = nodes[i];
        } else if (i < found->second.size()) {
          names_[nodes[i]] = found->second[i];
        } else {
          substitutes_[nodes[i]] = found->second.back();
        }
      }
    }
  }

  bool is_identity() const { return is_identity_; }

  // False if a node is gone. A fault of a single node then goes to the last one of its role.
  bool rename(run::PlannedFault& fault) const {
    const bool may_substitute = fault.target_size() <= 1 && fault.other().empty();
    bool exist = fault.of().empty() || rename_node(*fault.mutable_of(), true);
    for (std::string& name : *fault.mutable_target()) exist &= rename_node(name, may_substitute);
    for (std::string& name : *fault.mutable_other()) exist &= rename_node(name, false);
    return exist;
  }

  // A scope begins with its nodes: "n1 disk", "n1->c3 read".
  void rename(run::ChosenFault& choice) const {
    const std::string& scope = choice.scope();
    const size_t end = std::min(scope.find(' '), scope.size());
    const size_t arrow = std::min(scope.find("->"), end);
    std::string from = scope.substr(0, arrow);
    rename_node(from, true);
    std::string to = arrow < end ? scope.substr(arrow + 2, end - arrow - 2) : "";
    rename_node(to, true);
    choice.set_scope(from + (arrow < end ? "->" : "") + to + scope.substr(end));
  }

 private:
  bool rename_node(std::string& name, bool may_substitute) const {
    const auto& names = may_substitute && !names_.contains(name) ? substitutes_ : names_;
    const auto found = names.find(name);
    if (found != names.end()) name = found->second;
    return found != names.end();
  }

  bool is_identity_ = false;
  std::map<std::string, std::string> names_;
  std::map<std::string, std::string> substitutes_;  // for the nodes that a role no longer has
};

bool has_choice_at(const run::Script& script, std::string_view site) {
  return std::any_of(script.choice().begin(), script.choice().end(),
                     [&](const run::ChosenFault& choice) { return choice.site() == site; });
}

// Another bug of the program, which needs other kinds of faults, is not this reproducer's subject.
void keep_recorded_kinds(const run::Script& script, run::Scenario& data) {
  auto& doses = *data.mutable_faults()->mutable_dose();
  const auto is_other = [&](const run::Dose& dose) {
    // A dose whose faults all stay describes the world in which the scenario expects progress.
    return dose.for_good_percent() < 100 &&
           std::none_of(script.fault().begin(), script.fault().end(),
                        [&](const auto& fault) { return fault.fault() == dose.fault(); });
  };
  doses.erase(std::remove_if(doses.begin(), doses.end(), is_other), doses.end());
  for (const RateSetting& rate : rate_settings(data)) {
    if (!has_choice_at(script, rate.fault->site)) set_rate(data, *rate.fault, 0);
  }
}

// The seed or an explorer may have given the recorded run higher rates than `data` has.
void raise_to_recorded_rates(const Reproducer& reproducer, run::Scenario& data) {
  for (const RateSetting& then : rate_settings(reproducer.scenario.data)) {
    if (!has_choice_at(reproducer.script, then.fault->site)) continue;
    for (const RateSetting& now : rate_settings(data)) {
      const int64_t recorded = then.range->max() * now.of / then.of;
      if (now.fault == then.fault && recorded > now.range->max())
        set_rate(data, *now.fault, recorded);
    }
  }
}

// 1, -1, 2, -2, ... for 0, 1, 2, 3, ...
int64_t alternating_offset(uint32_t number) {
  const int64_t distance = number / 2 + 1;
  return number % 2 == 0 ? distance : -distance;
}

Duration longest_dose_of(const std::string& fault, const run::Scenario& data) {
  int64_t longest_ms = 0;
  for (const run::Dose& dose : data.faults().dose()) {
    if (dose.fault() == fault)
      longest_ms = std::max(longest_ms, VALUE_OR_DEFAULT(dose, duration_ms).max());
  }
  return std::chrono::milliseconds(longest_ms);
}

// The faults also last longer, because the shrinker has left them no time to spare. A program may
// rely on the scenario's earliest fault and on its longest one, so both bounds hold. False if no
// fault begins at a time.
bool shift_fault_times(NearbySchedule& schedule, Duration shift) {
  const run::Scenario& data = schedule.scenario.data;
  bool has_any = false;
  for (run::PlannedFault& fault : *schedule.script.mutable_fault()) {
    const std::optional<Duration> from = duration_from_words(fault.from());
    const std::optional<Duration> lasts = duration_from_words(fault.lasts());
    if (!from || !lasts) continue;
    has_any = true;
    fault.set_from(duration_in_words(std::max(*from + shift, std::min(*from, faults_begin(data)))));
    const Duration longest = std::max(*lasts, longest_dose_of(fault.fault(), data));
    fault.set_lasts(duration_in_words(std::min(*lasts + 2 * std::chrono::abs(shift), longest)));
  }
  return has_any;
}

// Shifts the numbers by which the script names messages and disk operations. False if it has none.
bool shift_ordinals(run::Script& script, int64_t offset) {
  bool has_any = !script.choice().empty();
  const auto shifted = [&](uint64_t ordinal, int64_t least) {
    return static_cast<uint64_t>(std::max(static_cast<int64_t>(ordinal) + offset, least));
  };
  for (run::ChosenFault& choice : *script.mutable_choice()) {
    choice.set_ordinal(shifted(choice.ordinal(), 0));
    choice.clear_label();
    choice.clear_nth();
  }
  for (run::PlannedFault& fault : *script.mutable_fault()) {
    has_any |= !fault.of().empty();
    if (const uint64_t nth = fault.after_disk_operation())
      fault.set_after_disk_operation(shifted(nth, 1));
    if (const uint64_t nth = fault.after_send()) fault.set_after_send(shifted(nth, 1));
    if (const uint64_t nth = fault.after_receive()) fault.set_after_receive(shifted(nth, 1));
    if (const uint64_t nth = fault.after_rare_step()) fault.set_after_rare_step(shifted(nth, 1));
  }
  return has_any;
}

// A disk that lost an unsynced change in the script now loses all such changes, whatever their
// numbers have become. False if no disk lost one.
bool lose_all_unsynced(run::Script& script) {
  constexpr uint64_t kMargin = 200;
  constexpr uint64_t kMaxLines = 20'000;
  std::map<std::pair<std::string, std::string>, uint64_t> last_ordinals;  // by site and scope
  for (const run::ChosenFault& choice : script.choice()) {
    if (choice.site() != sites::kUnsyncedWrite.name() &&
        choice.site() != sites::kUnsyncedName.name())
      continue;
    uint64_t& last = last_ordinals[{choice.site(), choice.scope()}];
    last = std::max(last, choice.ordinal());
  }
  for (const auto& [disk, last] : last_ordinals) {
    const uint64_t first = last - std::min(last, kMaxLines / 2);
    for (uint64_t i = 0; i < std::min(4 * last + kMargin, kMaxLines); ++i) {
      run::ChosenFault& choice = *script.add_choice();
      choice.set_site(disk.first);
      choice.set_scope(disk.second);
      choice.set_ordinal(first + i);
    }
  }
  return !last_ordinals.empty();
}

// Small enough for every reader of JSON.
uint64_t other_seed(uint64_t seed, uint64_t number) { return mix(seed + 1, number + 1) >> 32; }

}  // namespace

RunResult run_schedule(Runner& runner, const NearbySchedule& schedule) {
  RunOptions options{.log_choices = true};
  if (schedule.is_whole) {
    options.more_faults = plan_from(schedule.script, NodeNames(schedule.scenario));
  } else {
    options.script = &schedule.script;
  }
  return runner.run(schedule.scenario, schedule.seed, options);
}

NearbySchedules::NearbySchedules(const Reproducer& reproducer, const Scenario& present,
                                 bool is_changed)
    : recorded_{.scenario = reproducer.scenario,
                .seed = reproducer.seed,
                .script = reproducer.script},
      whole_(resolved_like(reproducer, present)) {
  if (reproducer.scenario.data.faults().in_functions())
    whole_.data.mutable_faults()->set_in_functions(true);
  // The recorded scenario also has the changes of the shrinker and the explorer.
  if (is_changed) recorded_.scenario = whole_;
  copy_directories(whole_.data, recorded_.scenario.data);
  recorded_.scenario.inputs = whole_.inputs;
  run::Script& script = recorded_.script;
  if (const NodeRenaming renaming(reproducer, recorded_.scenario); !renaming.is_identity()) {
    script.clear_kept();
    script.clear_absent();
    script.clear_fault();
    for (const run::PlannedFault& fault : reproducer.script.fault()) {
      if (run::PlannedFault renamed = fault; renaming.rename(renamed)) {
        *script.add_fault() = std::move(renamed);
      } else {
        dropped_lines_.push_back(in_words(fault));
      }
    }
    for (run::ChosenFault& choice : *script.mutable_choice()) renaming.rename(choice);
  }
  validate_branches(script, recorded_.scenario);
  if (!draws_faults(script)) keep_recorded_kinds(reproducer.script, whole_.data);
  raise_to_recorded_rates(reproducer, whole_.data);
  if (node_names(whole_) != node_names(recorded_.scenario)) whole_ = recorded_.scenario;
}

NearbySchedule NearbySchedules::nearby(uint32_t number) const {
  return number % 2 == 0 ? whole_variant(number / 2) : scripted_variant(number / 2);
}

NearbySchedule NearbySchedules::scripted_variant(uint32_t number) const {
  constexpr std::array<Duration, 10> kShifts{0ms,  5ms,  -50ms, 100ms, -300ms,
                                             20ms, -5ms, 50ms,  1ms,   300ms};
  NearbySchedule variant = recorded_;
  const uint32_t step = number / 2;
  const bool is_odd = number % 2 == 1;
  if (is_odd && shift_ordinals(variant.script, alternating_offset(step))) return variant;
  // A script without ordinals gets the second half of the shifts at once.
  const size_t position = step + (is_odd ? kShifts.size() / 2 : 0);
  const bool has_times = shift_fault_times(variant, kShifts.at(position % kShifts.size()));
  const bool loses_more = lose_all_unsynced(variant.script);
  const bool differs = position == 0 ? loses_more : has_times && position < kShifts.size();
  if (!differs) variant.seed = other_seed(variant.seed, number);
  return variant;
}

// 0 has only the recorded lasting faults, and 1 only those that the recorded seed draws. Later
// variants have both kinds, with other seeds.
NearbySchedule NearbySchedules::whole_variant(uint32_t number) const {
  constexpr uint32_t kIdOffset = 2'000'000'000;  // beyond the ids of doses and branches
  constexpr int32_t kMostWritesPercent = 90;
  constexpr Duration kShiftStep = 37ms;
  NearbySchedule variant{.scenario = whole_,
                         .seed = recorded_.seed,
                         .is_whole = true,
                         .promises_progress = number == 1};
  if (number == 1) return variant;
  *variant.script.mutable_fault() = recorded_.script.fault();
  for (run::PlannedFault& fault : *variant.script.mutable_fault())
    fault.set_id(fault.id() + kIdOffset);
  if (number == 0) {
    variant.scenario.data.mutable_faults()->clear_dose();
  } else {
    variant.seed = other_seed(variant.seed, number);
    shift_fault_times(variant, kShiftStep * alternating_offset(number - 2));
  }
  const int32_t lost_percent = VALUE_OR_DEFAULT(whole_.data.disk(), lose_unsynced_percent);
  if (number % 2 == 0 && lost_percent > 0 &&
      has_choice_at(recorded_.script, sites::kUnsyncedWrite.name())) {
    variant.scenario.data.mutable_disk()->set_lose_unsynced_percent(
        std::max(lost_percent, kMostWritesPercent));
  }
  return variant;
}

}  // namespace seedbed
