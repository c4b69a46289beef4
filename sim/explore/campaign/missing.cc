// Coverage gaps: the verdicts, faults and work that a campaign was expected to reach but did not.
#include <fmt/format.h>

#include <algorithm>

#include "sim/explore/campaign/campaign.h"
#include "sim/explore/expectation.h"
#include "sim/fault/catalogue.h"
#include "sim/run/evidence/evidence_codec.h"
#include "sim/run/evidence/probe_codec.h"
#include "sim/run/gaps/futile_faults.h"
#include "sim/run/gaps/gaps.h"
#include "sim/run/rates.h"

namespace seedbed {
namespace {

// Fewer runs may leave out a fault that the scenario asks for, by chance.
constexpr uint64_t kEnoughRuns = 20;

// A fault that a swarm draws is less likely to fire: its rate may be near zero, its slots empty,
// its target down already. The lowest measured frequency is one in four of the runs into which it
// was drawn (read errors in crdt/swarm; most fire in three of four). Even a fault that fires in one
// of eight is silent in 100 such runs with a chance of 2 in a million. A fault is drawn into about
// 31 runs of 100, so that this takes a hunt of about 320 runs.
constexpr uint64_t kEnoughDraws = 100;

std::string how_to_leave_out(std::string_view name) {
  const FaultInfo* fault = find_fault(name);
  if (fault == nullptr || !fault->is_rate()) return "give it a dose of 0 slots";
  return fmt::format("set {} to 0", field_of(*fault));
}

// The expected verdict must occur at least once, even if other verdicts are accepted.
void miss_verdict(const Scenario& scenario, const ScenarioTotals& totals, std::vector<Gap>& gaps) {
  const uint64_t runs = totals.judged_runs();
  if (runs == 0) return;
  const std::string_view expected = expected_verdict(scenario);
  const EndingCounts& endings = totals.endings;
  const bool accepted = expected != to_string(Verdict::kInconclusive) &&
                        is_expected(scenario, Verdict::kInconclusive);
  if (accepted && endings[Verdict::kInconclusive] == runs) {
    gaps.push_back(
        {.kind = Gap::Kind::kVerdict,
         .cause = fmt::format("none of {} runs was conclusive, so nothing was shown", runs)});
    return;
  }
  const auto ending = ending_named(expected);
  if (expected == to_string(Verdict::kPass) || !scenario.mutant.empty() || !ending) return;
  if (runs < kEnoughDraws || endings[*ending] > 0) return;
  gaps.push_back(
      {.kind = Gap::Kind::kVerdict,
       .subject = std::string(expected),
       .cause = fmt::format("none of {} runs ended as it expects, with {}", runs, expected)});
}

void add_probes_of_variants(const google::protobuf::RepeatedPtrField<run::Draw>& draws,
                            std::vector<std::string>& probes) {
  constexpr std::string_view kField = "expect.campaign_probe=";
  for (const run::Draw& draw : draws) {
    for (const run::Variant& variant : draw.variant()) {
      for (const std::string& assignment : variant.set()) {
        if (!assignment.starts_with(kField)) continue;
        const std::string probe = assignment.substr(kField.size());
        if (std::find(probes.begin(), probes.end(), probe) == probes.end()) probes.push_back(probe);
      }
      add_probes_of_variants(variant.draw(), probes);
    }
  }
}

void miss_probes(const Scenario& scenario, const ScenarioTotals& totals, std::vector<Gap>& gaps) {
  const auto& own = scenario.data.expect().campaign_probe();
  std::vector<std::string> probes(own.begin(), own.end());
  add_probes_of_variants(scenario.data.draw(), probes);
  for (const auto& entry : totals.probes) {
    if (is_goal(entry.first) &&
        std::find(probes.begin(), probes.end(), entry.first) == probes.end())
      probes.push_back(entry.first);
  }
  for (const std::string& probe : probes) {
    if (count_of(totals.probes, probe) > 0) continue;
    gaps.push_back({.kind = Gap::Kind::kProbe,
                    .subject = probe,
                    .cause = fmt::format("none of {} runs {} {}", totals.runs(),
                                         is_goal(probe) ? "met" : "reached the probe", probe)});
  }
}

void miss_configured(const Scenario& scenario, const ScenarioTotals& totals,
                     std::vector<Gap>& gaps) {
  for (const std::string_view fault : configured_faults(scenario.data)) {
    if (allows_silent_fault(scenario.data, fault)) continue;
    // A drawn configuration may leave the fault out.
    const uint64_t runs =
        scenario.data.draw().empty() ? totals.judged_runs() : count_of(totals.fault_runs, fault);
    if (runs < kEnoughRuns || count_of(totals.faults, fault) > 0) continue;
    gaps.push_back({.kind = Gap::Kind::kSilentFault,
                    .subject = std::string(fault),
                    .cause = fmt::format("the fault {} is configured, and did not fire in {} runs",
                                         fault, runs)});
  }
}

// Reports faults that were tried and never fired. A run says why in the detail of a probe, so a
// short hunt is enough.
void miss_failed(const Scenario& scenario, const ScenarioTotals& totals, std::vector<Gap>& gaps) {
  for (const auto& [fault, fired] : totals.faults) {
    if (fired > 0 || allows_silent_fault(scenario.data, fault)) continue;
    TextCounts reasons;
    for (const ProbeSpec& probe : scenario.protocol->probes) {
      for (const auto& [reason, count] : reasons_of_failed_fault(totals.probes, probe.name, fault))
        reasons[reason] += count;
    }
    if (reasons.empty()) continue;
    gaps.push_back(
        with_way_to_declare({.kind = Gap::Kind::kNoFault,
                             .subject = fault,
                             .cause = fmt::format("the fault {} was tried, and never succeeded: {}",
                                                  fault, commonest_text(reasons).first),
                             .remedy = "Repair its command or its pattern"}));
  }
}

// Reports faults that only a swarm enabled, and that never fired.
void miss_drawn(const Scenario& scenario, const ScenarioTotals& totals, std::vector<Gap>& gaps) {
  const std::vector<std::string_view> configured = configured_faults(scenario.data);
  for (const auto& [fault, runs] : totals.fault_runs) {
    if (runs < kEnoughDraws || count_of(totals.faults, fault) > 0) continue;
    if (std::find(configured.begin(), configured.end(), fault) != configured.end()) continue;
    gaps.push_back({.kind = Gap::Kind::kDrawnFault,
                    .subject = fault,
                    .cause = fmt::format("the fault {} was drawn into {} runs, and fired in none "
                                         "of them; if it cannot fire there, {}",
                                         fault, runs, how_to_leave_out(fault))});
  }
}

// Gaps qualify the runs that passed. Without any, they would only repeat the findings.
bool has_passed_runs(const ScenarioTotals& totals) {
  const EndingCounts& endings = totals.endings;
  return endings[Verdict::kPass] + endings[Verdict::kExpectedWeakness] +
             endings[Verdict::kAssumptionBroken] + endings[Ending::kExplored] >
         0;
}

GapEvidence evidence_in(const ScenarioTotals& totals) {
  return {
      .counts = decode_evidence(totals.gap_signs), .faults = totals.faults, .runs = totals.runs()};
}

void miss_work(const Scenario& scenario, const ScenarioTotals& totals, std::vector<Gap>& gaps) {
  if (!has_passed_runs(totals)) return;
  for (Gap& gap : gaps_in(scenario.data, evidence_in(totals))) gaps.push_back(std::move(gap));
}

}  // namespace

std::vector<Gap> gaps_in(const Scenario& scenario, const ScenarioTotals& totals) {
  std::vector<Gap> gaps;
  if (totals.runs() == 0) return gaps;
  for (const auto find :
       {miss_verdict, miss_work, miss_probes, miss_failed, miss_configured, miss_drawn})
    find(scenario, totals, gaps);
  if (has_passed_runs(totals)) add_futile_faults(scenario, evidence_in(totals), gaps);
  for (Gap& gap : gaps) gap.scenario = scenario.name;
  return gaps;
}

std::vector<std::string> missing_in(const Scenario& scenario, const ScenarioTotals& totals) {
  return sentences_of(gaps_in(scenario, totals));
}

void CampaignResult::add_gap(Gap gap) {
  missing.push_back(to_string(gap));
  gaps.push_back(std::move(gap));
}

}  // namespace seedbed
