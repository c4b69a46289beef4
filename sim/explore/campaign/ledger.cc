#include "sim/explore/campaign/ledger.h"

#include <algorithm>
#include <utility>

#include "sim/explore/campaign/worker.h"
#include "sim/explore/reproducer/replay/failure_identity.h"

namespace seedbed {

ReproducerKey reproducer_key(const CampaignFinding& finding) {
  return {finding.scenario, finding.verdict,
          to_string(identity_of(finding.check, finding.diagnosis)),
          finding.guided && finding.check.empty()};
}

CampaignLedger::CampaignLedger(const CampaignOptions& options) : options_(options) {
  const size_t scenarios = options.scenarios.size();
  result_.planned = job_count(options);
  result_.scenarios.resize(scenarios);
  result_.checks.resize(scenarios);
  result_.least_served.resize(scenarios);
  if (options.extremes) result_.extremes.resize(scenarios);
  known_.resize(scenarios);
  for (size_t i = 0; i < options.kept.size(); ++i) add_kept(i);
}

// What was run before counts as if it had been run now.
void CampaignLedger::add_kept(size_t scenario) {
  const Kept& kept = options_.kept[scenario];
  const uint64_t first = options_.first_seed;
  const uint64_t last = first + (options_.seeds - 1);
  for (size_t i = 0; i < kEndings; ++i) {
    result_.endings[static_cast<Ending>(i)] += kept.by_ending[i].count(first, last);
  }
  result_.runs = result_.runs_before = result_.endings.total();
  result_.scenarios[scenario] = kept.totals;
  known_[scenario] = kept.seeds;
  for (const auto& [summary, seeds] : kept.by_check_summary) {
    result_.checks[scenario].add(summary, seeds.count(first, last));
  }
  for (const CampaignFinding& finding : kept.findings) {
    if (finding.seed >= first && finding.seed <= last) add(finding);
  }
}

void CampaignLedger::add(const RunRecord& run) {
  ++result_.runs;
  ++result_.endings[run.ending];
  known_[run.scenario].add(run.seed, run.seed);
  result_.scenarios[run.scenario].add(run);
  result_.scenarios[run.scenario].features.add_run(run.features);
  result_.checks[run.scenario].add(run.check_summary, 1);
  for (const CampaignFinding& finding : run.findings) add(finding);
}

void CampaignLedger::add(const CampaignFinding& finding) {
  ++result_.unexpected;
  if (finding.verdict == "nondeterminism") ++result_.nondeterministic;
  if (finding.verdict == to_string(Verdict::kInconclusive)) ++result_.inconclusive;
  std::vector<CampaignFinding>& findings = result_.findings;
  findings.push_back(finding);
  size_t later = findings.size() - 1;
  const auto [first, is_new] = first_of_kind_.try_emplace(reproducer_key(finding), later);
  if (is_new) return;
  if (finding.seed < findings[first->second].seed) std::swap(first->second, later);
  std::string().swap(findings[later].reproducer);
  std::string().swap(findings[later].recording);
}

CampaignResult CampaignLedger::close(bool came_to_its_end) {
  std::sort(result_.findings.begin(), result_.findings.end(),
            [](const CampaignFinding& a, const CampaignFinding& b) {
              return std::tie(a.seed, a.scenario, a.verdict) <
                     std::tie(b.seed, b.scenario, b.verdict);
            });
  result_.came_to_its_end = came_to_its_end;
  if (!came_to_its_end || !options_.judge_coverage) return std::move(result_);
  for (size_t i = 0; i < options_.scenarios.size(); ++i) {
    for (Gap& gap : gaps_in(options_.scenarios[i], result_.scenarios[i]))
      result_.add_gap(std::move(gap));
  }
  return std::move(result_);
}

}  // namespace seedbed
