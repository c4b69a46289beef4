#include "tools/cli/choose/evidence.h"

#include <fmt/format.h>

#include <utility>

#include "tools/cli/common/interrupt.h"
#include "tools/cli/common/selection.h"

namespace seedbed::choose {
namespace {

// A system counts as available if clients are served for this share of the time under faults. No
// system reaches 100 %: a client needs timeouts to find a server on its side of a partition.
constexpr double kAvailablePercent = 80;

// Runs that differ only in the system.
struct Experiment {
  std::vector<std::string> settings;  // as for --set
  std::vector<std::string> metrics;
};

std::string scenario_of(const std::string& system) { return "choose/" + system; }

std::string compare_command(const std::vector<std::string>& systems, const Experiment& experiment,
                            SeedRange seeds, const Context& context) {
  std::string command = context.called + " compare";
  for (const std::string& system : systems) command += " " + scenario_of(system);
  command += fmt::format(" --seeds {}..{}", seeds.first, seeds.first + (seeds.count - 1));
  for (const std::string& setting : experiment.settings) command += " --set " + shell_word(setting);
  for (const std::string& metric : experiment.metrics) command += " --measure " + metric;
  return command;
}

Scenario load_candidate(const std::string& system, const Experiment& experiment,
                        const Context& context) {
  SelectionArguments arguments;
  arguments.settings = experiment.settings;
  return select(context, arguments, scenario_of(system)).scenario;
}

// Adds the experiment's figures to `evidence`.
Measures run_experiment(const Experiment& experiment, SeedRange seeds, const Context& context,
                        SystemEvidence& evidence) {
  const auto show = [&](uint64_t runs) {
    if (!context.terminal.moving_progress) return;
    fmt::print(stderr, "\r{}: {} of {} runs\x1b[K", evidence.system, runs, seeds.count);
  };
  Measures measures =
      measure(load_candidate(evidence.system, experiment, context), {.first_seed = seeds.first,
                                                                     .count = seeds.count,
                                                                     .interrupted = interrupted,
                                                                     .progress = show});
  if (context.terminal.moving_progress) fmt::print(stderr, "\r\x1b[K");
  for (const std::string& name : experiment.metrics) {
    const Metric metric = parse_metric(name);
    evidence.figures.push_back(
        {.metric = metric,
         .value = value_of(metric, measures),
         .command =
             compare_command({evidence.system}, {experiment.settings, {name}}, seeds, context)});
  }
  return measures;
}

// Only a pass or a documented weakness shows that a system has worked.
void add_misses_of_verdicts(const Measures& without_faults, const Measures& with_faults,
                            std::vector<std::string>& misses) {
  const auto occurred = [&](Verdict verdict) {
    return without_faults.first_seeds.contains(verdict) ||
           with_faults.first_seeds.contains(verdict);
  };
  if (occurred(Verdict::kViolation) || occurred(Verdict::kLiveness))
    misses.emplace_back("failed runs");
  if (occurred(Verdict::kAssumptionBroken)) misses.emplace_back("broken assumptions");
  if (occurred(Verdict::kInconclusive)) misses.emplace_back("inconclusive runs");
}

std::vector<std::string> misses_of(const SystemEvidence& evidence, const Requirements& needs) {
  std::vector<std::string> misses;
  const std::optional<double> latency = evidence.value(kBoundedMetric);
  if (needs.max_latency &&
      (!latency || *latency > static_cast<double>(needs.max_latency->count()))) {
    misses.emplace_back(kMissesLatency);
  }
  if (needs.available && evidence.value("served-in-faults").value_or(0) < kAvailablePercent) {
    misses.emplace_back("availability");
  }
  if (!needs.tolerates_stale_reads() && evidence.value("stale-reads").value_or(0) > 0) {
    misses.emplace_back("stale reads");
  }
  if (!needs.allows_lost_writes && evidence.value("lost-writes").value_or(0) > 0) {
    misses.emplace_back("lost writes");
  }
  return misses;
}

}  // namespace

std::optional<double> SystemEvidence::value(std::string_view metric) const {
  for (const Figure& figure : figures) {
    if (figure.metric.text == metric) return figure.value;
  }
  return std::nullopt;
}

Comparison compare_systems(bool is_transactional, const Requirements& requirements,
                           const EvidenceOptions& options, const Context& context) {
  Experiment faulty{.settings = options.settings, .metrics = {"served-in-faults"}};
  if (is_transactional) {
    faulty.settings.insert(faulty.settings.begin(), "workload.kind=bank");
  } else {
    faulty.metrics.insert(faulty.metrics.end(), {"stale-reads", "lost-writes"});
  }
  Experiment calm{.settings = faulty.settings, .metrics = {"warm-p50", kBoundedMetric}};
  calm.settings.emplace_back("faults={end_ms: 4000}");

  const std::vector<std::string> systems =
      is_transactional ? transactional_systems() : all_systems();
  // A setting that one system refuses is reported before the first run.
  for (const std::string& system : systems) load_candidate(system, faulty, context);
  Comparison comparison{.is_transactional = is_transactional,
                        .calm_command = compare_command(systems, calm, options.seeds, context),
                        .fault_command = compare_command(systems, faulty, options.seeds, context)};
  for (const std::string& system : systems) {
    SystemEvidence evidence;
    evidence.system = system;
    const Measures without_faults = run_experiment(calm, options.seeds, context, evidence);
    const Measures with_faults = run_experiment(faulty, options.seeds, context, evidence);
    for (const auto& [check, runs] : with_faults.broken) evidence.broken_checks.push_back(check);
    evidence.misses = misses_of(evidence, requirements);
    if (is_transactional && !evidence.broken_checks.empty()) {
      evidence.misses.emplace_back("broken checks");
    }
    add_misses_of_verdicts(without_faults, with_faults, evidence.misses);
    comparison.systems.push_back(std::move(evidence));
  }
  return comparison;
}

}  // namespace seedbed::choose
