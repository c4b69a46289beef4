#include "tools/cli/run/compare_costs.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <utility>

#include "sim/core/check.h"
#include "sim/driver/files/output_file.h"
#include "sim/explore/expectation.h"
#include "sim/report/text.h"
#include "tools/cli/common/interrupt.h"
#include "tools/cli/common/json.h"
#include "tools/cli/common/progress.h"
#include "tools/cli/common/text.h"
#include "tools/cli/run/cost_file.h"

namespace seedbed {
namespace {

constexpr const char* kDefaultSeedsOfCosts = "20";
constexpr size_t kMaxShownCostLines = 28;

struct MeasuredCosts {
  CostFile table;
  ExitCode code = kExitExpected;   // the worst of the runs
  std::vector<std::string> wrong;  // the command of each scenario's first unexpected run
};

struct ChangesOfScenario {
  std::string scenario;
  std::vector<CostChange> changes;
};

MeasuredCosts measure_scenarios(const CompareArguments& arguments, const Context& context) {
  const std::string seeds_text = arguments.seeds.value_or(kDefaultSeedsOfCosts);
  const SeedRange seeds = seeds_to_compare(seeds_text);
  std::vector<Selection> selections;
  for (const std::string& wanted : arguments.scenarios)
    selections.push_back(select(context, arguments.selection, wanted));
  MeasuredCosts measured{.table = {.seeds = seeds_text, .settings = arguments.selection.settings}};
  Progress progress(context.terminal);
  Runner runner;
  for (size_t i = 0; i < selections.size(); ++i) {
    const Scenario& scenario = selections[i].scenario;
    std::vector<std::map<CostName, double>> runs;
    bool is_told = false;
    for (uint64_t seed = seeds.first; runs.size() < seeds.count && !interrupted(); ++seed) {
      progress.show(fmt::format("{}: {} of {} runs", scenario.name, runs.size(), seeds.count));
      RunCosts costs = measure_costs(runner, scenario, seed);
      runs.push_back(std::move(costs.values));
      const Judgement judgement = judge(resolve(scenario, seed), costs.result);
      if (judgement.expected_verdict) continue;
      if (measured.code != kExitFinding) measured.code = exit_code(judgement);
      if (!std::exchange(is_told, true)) measured.wrong.push_back(selections[i].reproduce(seed));
    }
    measured.table.scenarios.push_back({arguments.scenarios[i], tabulate(runs)});
  }
  return measured;
}

// The table says what to run, wherever the command does not.
void complete_from(const CostFile& stored, CompareArguments& arguments) {
  if (!arguments.seeds) arguments.seeds = stored.seeds;
  std::vector<std::string>& settings = arguments.selection.settings;
  settings.insert(settings.begin(), stored.settings.begin(), stored.settings.end());
  if (!arguments.scenarios.empty()) return;
  for (const CostFile::Entry& entry : stored.scenarios)
    arguments.scenarios.push_back(entry.scenario);
}

const ScenarioCosts& costs_in(const CostFile& stored, const std::string& scenario,
                              const std::string& path) {
  const auto found = std::ranges::find(stored.scenarios, scenario, &CostFile::Entry::scenario);
  if (found != stored.scenarios.end()) return found->costs;
  throw ConfigError(fmt::format(
      "{} has no costs of {}: leave the scenario out, or save a new table", path, scenario));
}

std::string cost_text(double value) {
  return value >= 1000 ? count_text(static_cast<uint64_t>(value)) : fmt::format("{:g}", value);
}

// "from 12.5 to 31 (+148 %)"
std::string change_text(const CostChange& change) {
  const std::string share =
      change.before == 0 ? ""
                         : fmt::format(" ({:+.0f} %)", 100 * (change.after / change.before - 1));
  return fmt::format("from {} to {}{}", cost_text(change.before), cost_text(change.after), share);
}

Json change_json(const CostChange& change) {
  Json json{{"cost", change.name.cost}, {"part", change.name.part},      {"before", change.before},
            {"after", change.after},    {"has_risen", change.has_risen}, {"causes", Json::array()}};
  for (const CostChange& cause : change.causes) json["causes"].push_back(change_json(cause));
  return json;
}

std::vector<std::string> lines_of_changes(const std::vector<ChangesOfScenario>& all, bool risen) {
  std::vector<std::string> lines;
  for (const auto& [scenario, changes] : all) {
    const size_t before = lines.size();
    for (const CostChange& change : changes) {
      if (change.has_risen != risen) continue;
      if (lines.size() == before) lines.push_back("  " + plain(scenario));
      const CostName& name = change.name;
      lines.push_back(fmt::format("    {}{} {} {}", plain(name.cost),
                                  name.part.empty() ? "" : " of the type " + plain(name.part),
                                  risen ? "rose" : "fell", change_text(change)));
      for (const CostChange& cause : change.causes)
        lines.push_back(fmt::format("      {} {}", plain(cause.name.part), change_text(cause)));
    }
  }
  return lines;
}

void write_unexpected_runs(Page& page, const MeasuredCosts& measured) {
  constexpr size_t kMaxShown = 3;
  if (measured.wrong.empty()) return;
  page.blank();
  page.paragraph(2, fmt::format("{} had runs with an unexpected verdict, whose costs say little:",
                                count_text(measured.wrong.size(), "scenario")));
  for (size_t i = 0; i < std::min(measured.wrong.size(), kMaxShown); ++i)
    page.line("    " + measured.wrong[i]);
}

std::string extent_of(const CostFile& table) {
  return fmt::format("{}, seeds {}{}", count_text(table.scenarios.size(), "scenario"),
                     table.seeds.find("..") == std::string::npos ? "1.." : "", table.seeds);
}

int save_costs(CompareArguments arguments, const Context& context) {
  const std::string path = *arguments.save_costs;
  // To renew a table is to replace it. Reading it shows that it is one.
  const bool renews = arguments.scenarios.empty() && std::filesystem::exists(path);
  if (renews) complete_from(read_cost_file(path), arguments);
  if (arguments.scenarios.empty()) throw ConfigError("SCENARIO is required");
  OutputFile file(path, renews ? OutputKind::kOwn : OutputKind::kCosts);
  const MeasuredCosts measured = measure_scenarios(arguments, context);
  if (interrupted()) return kExitInterrupted;
  file.write(to_text(measured.table));
  file.commit();
  Page page;
  page.line(fmt::format("{}  {}  {}", verdict_text("measured", context.terminal), plain(path),
                        extent_of(measured.table)));
  write_unexpected_runs(page, measured);
  page.blank();
  page.verbatim("next:",
                fmt::format("{} compare --check-costs {}", context.called, shell_word(path)));
  fmt::print("{}", arguments.json ? to_text(measured.table) : page.take());
  return measured.code;
}

// `is_of_table`: the command has changed nothing, so renewing the table would save these costs.
std::string check_report(const CompareArguments& arguments, const MeasuredCosts& measured,
                         const std::vector<ChangesOfScenario>& all, std::string_view verdict,
                         bool is_of_table, const Context& context) {
  Page page;
  page.line(fmt::format("{}  {}  {}, tolerance {:g} %", verdict_text(verdict, context.terminal),
                        plain(*arguments.check_costs), extent_of(measured.table),
                        arguments.tolerance_percent));
  page.blank();
  std::vector<std::string> lines = lines_of_changes(all, true);
  if (lines.empty()) {
    page.line("  No cost has risen.");
    lines = lines_of_changes(all, false);
  }
  for (size_t i = 0; i < std::min(lines.size(), kMaxShownCostLines); ++i) page.line(lines[i]);
  if (lines.size() > kMaxShownCostLines) page.line("  and more, which --json lists");
  write_unexpected_runs(page, measured);
  if (lines.empty() || !is_of_table) return page.take();
  page.blank();
  page.line("  If the change is intended, save the new costs:");
  page.verbatim("next:", fmt::format("{} compare --save-costs {}", context.called,
                                     shell_word(*arguments.check_costs)));
  return page.take();
}

int check_costs(CompareArguments arguments, const Context& context) {
  const std::string path = *arguments.check_costs;
  const CostFile stored = read_cost_file(path);
  const bool is_of_table = arguments.selection.settings.empty() && !arguments.selection.mutant;
  complete_from(stored, arguments);
  for (const std::string& scenario : arguments.scenarios) costs_in(stored, scenario, path);
  const MeasuredCosts measured = measure_scenarios(arguments, context);
  if (interrupted()) return kExitInterrupted;
  std::vector<ChangesOfScenario> all;
  Json changes = Json::array();
  bool has_risen = false;
  for (const auto& [scenario, costs] : measured.table.scenarios) {
    all.push_back({scenario, changes_between(costs_in(stored, scenario, path), costs,
                                             arguments.tolerance_percent / 100)});
    for (const CostChange& change : all.back().changes) {
      has_risen = has_risen || change.has_risen;
      changes.emplace_back(change_json(change))["scenario"] = scenario;
    }
  }
  const ExitCode code = has_risen ? kExitFinding : measured.code;
  const std::string_view verdict = code == kExitExpected  ? "pass"
                                   : code == kExitFinding ? "fail"
                                                          : "inconclusive";
  const Json json{{"verdict", verdict}, {"changes", changes}, {"unexpected_runs", measured.wrong}};
  fmt::print("{}", arguments.json
                       ? dump(json)
                       : check_report(arguments, measured, all, verdict, is_of_table, context));
  return code;
}

}  // namespace

int compare_costs(CompareArguments arguments, const Context& context) {
  if (!(arguments.tolerance_percent >= 0))
    throw ConfigError("--tolerance: expected a percentage of 0 or more, such as 10");
  const InterruptGuard guard;
  return arguments.save_costs ? save_costs(std::move(arguments), context)
                              : check_costs(std::move(arguments), context);
}

}  // namespace seedbed
