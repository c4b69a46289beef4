#include "sim/explore/campaign/reports.h"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <utility>

#include "sim/core/check.h"
#include "sim/core/hash.h"
#include "sim/explore/expectation.h"
#include "sim/explore/stored_diagnosis.h"

namespace seedbed {
namespace {

Tally tally_from(const google::protobuf::RepeatedPtrField<explore::Count>& counts) {
  Tally tally;
  for (const explore::Count& count : counts) tally.emplace_back(count.name(), count.count());
  return tally;
}

// The features of a uniform run: each fault, probe and check, with the power of two of its count.
std::vector<uint64_t> features_of(const RunRecord& run) {
  constexpr uint64_t kBuckets = 65;
  std::vector<uint64_t> features{hash_bytes(to_string(run.ending))};
  uint64_t first_bucket = 0;
  for (const Tally* tally : {&run.faults, &run.probes, &run.looked}) {
    for (const auto& [name, count] : *tally) {
      if (count == 0) continue;
      features.push_back(hash_bytes(name) + first_bucket +
                         static_cast<uint64_t>(std::bit_width(count)));
    }
    first_bucket += kBuckets;
  }
  return features;
}

// Empty in a uniform hunt, which keeps no account of strategies.
std::string strategy_of(const CampaignOptions& options, const explore::Report& report) {
  if (options.explorer == Strategy::kUniform || report.strategy() >= kStrategies) return {};
  return std::string(to_string(static_cast<Strategy>(report.strategy())));
}

void add_findings(const explore::Report& report, RunRecord& run) {
  CampaignFinding finding{.scenario = run.scenario,
                          .seed = run.seed,
                          .verdict = "nondeterminism",
                          .message = report.nondeterminism(),
                          .shape = shape_of_faults(run.faults),
                          .broken = {report.broken().begin(), report.broken().end()},
                          .guided = !report.reproducer().empty(),
                          .reproducer = report.reproducer()};
  if (!finding.message.empty()) run.findings.push_back(finding);
  finding.verdict = to_string(run.ending);
  if (!report.expected_verdict()) {
    finding.check = report.check();
    finding.message = report.reason();
    finding.diagnosis = from_wire(report.diagnosis());
    finding.recording = report.recording();
    run.findings.push_back(finding);
  } else if (report.unreached_size() > 0) {
    finding.check = kRequiredProbe;
    finding.message =
        fmt::format("every run must reach {}, and this one did not",
                    enumerate({report.unreached().begin(), report.unreached().end()}));
    run.findings.push_back(finding);
  }
}

// The inverse of announcement_of(). `given` is the scenario of the campaign.
Reproducer reproducer_from(const std::string& announcement, const Scenario& given) {
  explore::AnnouncedTrial trial;
  CHECK(trial.ParseFromString(announcement));
  Reproducer reproducer{.scenario = given, .seed = trial.seed()};
  CHECK(reproducer.script.ParseFromString(trial.script()));
  CHECK(reproducer.scenario.data.ParseFromString(trial.scenario()));
  if (given.options != nullptr) {
    reproducer.scenario.options.reset(given.options->New());
    CHECK(reproducer.scenario.options->ParseFromString(trial.options()));
  }
  return reproducer;
}

}  // namespace

RunRecord record_of(const CampaignOptions& options, const explore::Report& finished) {
  const Job job = job_of(options, finished.job());
  RunRecord run{
      .scenario = job.scenario,
      .seed = job.seed,
      .ending = finished.explored() ? Ending::kExplored : static_cast<Ending>(finished.verdict()),
      .events = finished.events(),
      .core_time = std::chrono::nanoseconds(finished.core_ns()),
      .run_twice = finished.run_twice(),
      .faults = tally_from(finished.faults()),
      .probes = tally_from(finished.probes()),
      .looked = tally_from(finished.looked()),
      .check_summary = finished.check_summary(),
      .strategy = strategy_of(options, finished),
      .gap_signs = tally_from(finished.gap_signs())};
  if (!finished.explored()) add_findings(finished, run);
  if (options.explorer == Strategy::kUniform) {
    run.features = features_of(run);
  } else {
    run.features.assign(finished.rare_feature().begin(), finished.rare_feature().end());
  }
  std::sort(run.features.begin(), run.features.end());
  run.features.erase(std::unique(run.features.begin(), run.features.end()), run.features.end());
  return run;
}

std::string announcement_of(const Trial& trial) {
  const Scenario& scenario = trial.trunk->scenario;
  explore::AnnouncedTrial announced;
  announced.set_seed(trial.trunk->seed);
  announced.set_script(script_of(*trial.trunk, trial.branches).SerializeAsString());
  announced.set_scenario(scenario.data.SerializeAsString());
  if (scenario.options != nullptr) announced.set_options(scenario.options->SerializeAsString());
  return announced.SerializeAsString();
}

RunRecord record_of_death(const CampaignOptions& options, const explore::Report& begun,
                          Ending ending, const std::string& message) {
  const Job job = job_of(options, begun.job());
  CampaignFinding finding{.scenario = job.scenario,
                          .seed = job.seed,
                          .verdict = std::string(to_string(ending)),
                          .message = message,
                          .guided = !begun.trial().empty()};
  if (finding.guided) {
    Reproducer reproducer = reproducer_from(begun.trial(), options.scenarios[job.scenario]);
    reproducer.revision = options.revision;
    reproducer.verdict = finding.verdict;
    reproducer.message = message;
    finding.reproducer = to_text(reproducer);
  }
  return {.scenario = job.scenario,
          .seed = job.seed,
          .ending = ending,
          .findings = {std::move(finding)},
          .strategy = strategy_of(options, begun)};
}

}  // namespace seedbed
