#include "sim/run/gaps/futile_faults.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "sim/core/join.h"
#include "sim/run/draw.h"
#include "sim/run/evidence/evidence_codec.h"
#include "sim/run/gaps/fault_commands.h"
#include "sim/run/gaps/fault_obstacles.h"
#include "sim/run/plan/fault_mix.h"
#include "sim/run/roles/program_roles.h"

namespace seedbed {
namespace {

// The number of drawn configurations that are searched for a fault that cannot strike.
constexpr uint64_t kConfigurationsToSuspect = 16;
// If there is such a fault, the number that are searched for one in which it can strike.
constexpr uint64_t kConfigurationsToConfirm = 1000;

bool is_a_swarm(const run::Scenario& data) { return data.swarm() || data.swarm_all(); }

// What the configurations of a scenario have shown of its faults.
class FutileFaultSearch {
 public:
  void examine(const Scenario& scenario, uint64_t seed) {
    Scenario resolved = draw_configuration(scenario, seed);
    const run::Scenario written = resolved.data;  // a swarm's own faults are not the user's
    if (is_a_swarm(written)) draw_swarm(resolved, seed);
    const FaultObstacles obstacles(resolved);
    const auto& doses = resolved.data.faults().dose();
    const bool has_odds = std::ranges::any_of(doses, [](const run::Dose& dose) {
      return dose_from(dose).slots > 0 && !dose_from(dose).odds.never();
    });
    for (const run::Dose& dose : written.faults().dose()) {
      const FaultDose drawn = dose_from(dose);
      // Beside other doses, odds of 0 switch a dose off as 0 slots do.
      if (drawn.slots == 0 || (drawn.odds.never() && (has_odds || is_a_swarm(written)))) continue;
      const std::string aim =
          fmt::format("{} {} {} {} {}", dose.role(), dose.peer(), join_with(dose.peers(), ","),
                      dose.leader(), dose.command());
      Entry& entry = entry_of(dose.fault(), aim);
      if (!entry.can_strike) note(entry, obstacles.of_dose(dose));
    }
    for (const std::string_view name : configured_faults(written)) {
      if (const FaultInfo& fault = *find_fault(name); fault.is_rate())
        note(entry_of(name, ""), obstacles.of_rate(fault));
    }
    examine_versions(written, resolved.data);
  }

  bool has_suspects() const { return !std::ranges::all_of(entries_, &Entry::can_strike); }

  std::vector<Gap> gaps() const {
    std::vector<Gap> found;
    for (const Entry& entry : entries_) {
      if (entry.can_strike || std::ranges::count(found, entry.fault, &Gap::subject) > 0) continue;
      found.push_back(
          {.kind = Gap::Kind::kNoFault,
           .subject = entry.fault,
           .cause = fmt::format("the fault {} cannot strike: {}", entry.fault, entry.first.cause),
           .remedy = entry.first.remedy});
    }
    return found;
  }

 private:
  struct Entry {
    std::string fault;
    std::string aim;           // tells the doses of one fault apart
    FaultObstacle first = {};  // that a configuration had
    bool can_strike = false;
  };

  static void note(Entry& entry, std::optional<FaultObstacle> obstacle) {
    if (!obstacle) {
      entry.can_strike = true;
    } else if (entry.first.cause.empty()) {
      entry.first = std::move(*obstacle);
    }
  }

  Entry& entry_of(std::string_view fault, const std::string& aim) {
    for (Entry& entry : entries_) {
      if (entry.fault == fault && entry.aim == aim) return entry;
    }
    return entries_.emplace_back(Entry{.fault = std::string(fault), .aim = aim});
  }

  // Two versions ask for a fault that changes between them. A dose of 0 slots waives that.
  void examine_versions(const run::Scenario& written, const run::Scenario& resolved) {
    const auto has_dose = [&](FaultKind kind) {
      return std::ranges::count(resolved.faults().dose(), to_string(kind), &run::Dose::fault) > 0;
    };
    const bool starts_earlier = !written.start_version().empty();
    const auto has_one_version = [](const run::Role& role) {
      return role.earlier_command().empty();
    };
    if (!starts_earlier && std::ranges::all_of(written.role(), has_one_version)) return;
    Entry& entry = entry_of(to_string(FaultKind::kUpgrade), "versions");
    if (has_dose(FaultKind::kUpgrade) || (!starts_earlier && has_dose(FaultKind::kDowngrade))) {
      note(entry, std::nullopt);
    } else if (starts_earlier) {
      note(entry, FaultObstacle{"the scenario has a start_version and no dose of upgrade, so no "
                                "server ever leaves its earlier version",
                                "Add faults { dose { fault: \"upgrade\" } }"});
    } else {
      note(entry, FaultObstacle{"the scenario has no dose of it, so no earlier_command ever runs",
                                "Add start_version: \"earlier\" and faults { dose { fault: "
                                "\"upgrade\" } }"});
    }
  }

  std::vector<Entry> entries_;  // in the order of the scenario
};

// Removes the gaps that the scenario declares, and says in the others how to declare them.
std::vector<Gap> undeclared_among(std::vector<Gap> gaps, const run::Scenario& data) {
  std::erase_if(gaps, [&](const Gap& gap) { return allows_silent_fault(data, gap.subject); });
  for (Gap& gap : gaps) gap = with_way_to_declare(std::move(gap));
  return gaps;
}

}  // namespace

std::vector<Gap> futile_faults(const Scenario& scenario) {
  const run::Scenario& data = scenario.data;
  if (!names_programs(data)) return {};
  FutileFaultSearch search;
  search.examine(scenario, 0);
  if (!data.draw().empty() || is_a_swarm(data)) {
    for (uint64_t seed = 1;
         seed < (search.has_suspects() ? kConfigurationsToConfirm : kConfigurationsToSuspect);
         ++seed)
      search.examine(scenario, seed);
  }
  return undeclared_among(search.gaps(), data);
}

void add_futile_faults(const Scenario& scenario, const GapEvidence& evidence,
                       std::vector<Gap>& gaps) {
  std::vector<Gap> futile = futile_faults(scenario);
  const auto is_futile = [&](const std::string& fault) {
    return std::ranges::count(futile, fault, &Gap::subject) > 0;
  };
  std::vector<Gap> failed = undeclared_among(failed_fault_commands(evidence), scenario.data);
  std::erase_if(failed, [&](const Gap& gap) { return is_futile(gap.subject); });
  futile.insert(futile.end(), failed.begin(), failed.end());
  if (futile.empty()) return;
  std::erase_if(gaps, [&](const Gap& gap) {
    const bool is_about_faults = gap.kind == Gap::Kind::kNoFault ||
                                 gap.kind == Gap::Kind::kSilentFault ||
                                 gap.kind == Gap::Kind::kDrawnFault;
    return is_about_faults && (gap.subject.empty() || is_futile(gap.subject));
  });
  gaps.insert(gaps.begin(), futile.begin(), futile.end());
}

void warn_of_futile_faults(RunResult& result, const Scenario& scenario) {
  if (result.verdict == Verdict::kViolation || result.verdict == Verdict::kLiveness ||
      result.run_end == RunEnd::kStopped)
    return;
  add_futile_faults(scenario,
                    {.counts = decode_evidence(result.gap_signs), .faults = result.faults},
                    result.gaps);
  result.warnings = sentences_of(result.gaps);
}

void excuse_default_faults(Scenario& scenario, const std::vector<std::string>& defaults) {
  if (defaults.empty()) return;
  const std::vector<Gap> futile = futile_faults(scenario);
  const auto is_futile = [&](std::string_view fault) {
    return std::ranges::count(futile, fault, &Gap::subject) > 0;
  };
  if (std::ranges::all_of(configured_faults(scenario.data), is_futile)) return;
  for (const std::string& fault : defaults) {
    if (!is_futile(fault) || allows_silent_fault(scenario.data, fault)) continue;
    scenario.data.mutable_expect()->add_gap(
        fmt::format("{}:{}", to_string(Gap::Kind::kNoFault), fault));
  }
}

}  // namespace seedbed
