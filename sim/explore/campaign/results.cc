#include "sim/explore/campaign/results.h"

#include <algorithm>
#include <set>

#include "sim/run/evidence/probe_codec.h"

namespace seedbed {

void add_to(Tally& tally, std::string_view name, uint64_t count) {
  const auto known = std::find_if(tally.begin(), tally.end(),
                                  [&](const auto& entry) { return entry.first == name; });
  if (known == tally.end()) {
    tally.emplace_back(name, count);
  } else {
    known->second += count;
  }
}

std::string shape_of_faults(const Tally& faults) {
  std::set<std::string_view> fired;
  for (const auto& [name, count] : faults) {
    if (count > 0) fired.insert(name);
  }
  std::string shape;
  for (const std::string_view name : fired) {
    if (!shape.empty()) shape += ',';
    shape += name;
  }
  return shape;
}

void ScenarioTotals::add(const RunRecord& run) {
  ++endings[run.ending];
  run_twice += run.run_twice ? 1 : 0;
  events += run.events;
  core_time += run.core_time;
  for (const auto& [name, count] : run.faults) {
    add_to(faults, name, count);
    // An explorer need not use the faults that the scenario asks for.
    if (run.ending != Ending::kExplored) add_to(fault_runs, name, 1);
  }
  for (const auto& [name, count] : run.probes) {
    if (!is_hidden_crash(name)) add_to(probes, name, count);
  }
  for (HiddenCrash& crash : hidden_crashes_in(run.probes)) {
    if (run.ending != Ending::kExplored) crash.seed = run.seed;  // no seed repeats a guided trial
    add_hidden_crash(crash, probes);
  }
  for (const auto& [name, count] : run.looked) add_to(looked, name, count);
  for (const auto& [name, count] : run.gap_signs) add_to(gap_signs, name, count);
  if (run.strategy.empty()) return;
  add_to(strategy_runs, run.strategy, 1);
  add_to(strategy_core_ns, run.strategy, static_cast<uint64_t>(run.core_time.count()));
  add_to(strategy_findings, run.strategy, run.findings.empty() ? 0 : 1);
}

}  // namespace seedbed
