#include "tools/cli/hunt/report.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <sstream>
#include <tuple>

#include "sim/core/join.h"
#include "sim/driver/outcome.h"
#include "sim/explore/campaign/groups.h"
#include "sim/explore/expectation.h"
#include "sim/explore/explorers/explorer.h"
#include "sim/fault/catalogue.h"
#include "sim/os/supervisor/guest.h"
#include "sim/report/sections.h"
#include "sim/report/text.h"
#include "sim/run/defaults.h"
#include "sim/run/evidence/evidence_codec.h"
#include "sim/run/evidence/probe_codec.h"
#include "sim/run/gaps/gaps.h"
#include "sim/run/plan/clients_only.h"
#include "sim/run/plan/subject.h"
#include "sim/run/roles/program_roles.h"
#include "tools/cli/common/progress.h"
#include "tools/cli/common/reproducers.h"
#include "tools/cli/common/text.h"
#include "tools/cli/hunt/checks.h"
#include "tools/cli/hunt/controls.h"
#include "tools/cli/hunt/evidence.h"
#include "tools/cli/hunt/examples.h"
#include "tools/cli/hunt/record.h"
#include "tools/cli/hunt/yield.h"

namespace seedbed {
namespace {

constexpr size_t kLostShown = 5;

// Seeds that were in progress when an earlier hunt died, and have not been run since.
std::vector<uint64_t> unfinished(const Hunt& hunt, size_t scenario) {
  // The seed of a guided trial reproduces nothing.
  if (hunt.options.kept.empty() || is_guided(hunt)) return {};
  std::vector<uint64_t> seeds;
  const uint64_t first = hunt.options.first_seed;
  const uint64_t last = first + (hunt.options.seeds - 1);
  const bool all_were_run = hunt.result.runs == hunt.result.planned;
  for (const uint64_t seed : hunt.options.kept[scenario].unfinished) {
    if (!all_were_run || seed < first || seed > last) seeds.push_back(seed);
  }
  return seeds;
}

std::string lost_sentence(const Hunt& hunt, const LostSeeds& seeds) {
  const std::string which =
      seeds.first == seeds.last
          ? fmt::format("seed {}", seed_text(seeds.first))
          : fmt::format("seeds {} to {}", seed_text(seeds.first), seed_text(seeds.last));
  return fmt::format("nothing is known of {} of {}, which should have been run", which,
                     hunt.selections[seeds.scenario].scenario.name);
}

Json lost_json(const Hunt& hunt) {
  Json lost = Json::array();
  for (const LostSeeds& seeds : hunt.result.lost) {
    const Selection& selection = hunt.selections[seeds.scenario];
    lost.push_back({{"scenario", selection.scenario.name},
                    {"first_seed", seeds.first},
                    {"last_seed", seeds.last},
                    {"reproduce", selection.reproduce(seeds.first)}});
  }
  return lost;
}

std::string headline(const Hunt& hunt, const Terminal& terminal) {
  const CampaignResult& result = hunt.result;
  const std::string failed = terminal.paint(Colour::kRed, "FAILED");
  if (!result.failure.empty() || !result.lost.empty()) return failed;
  if (result.interrupted) return terminal.paint(Colour::kYellow, "INTERRUPTED");
  if (result.nondeterministic > 0) return terminal.paint(Colour::kRed, "NONDETERMINISM");
  if (result.unexpected > result.inconclusive) return terminal.paint(Colour::kRed, "FOUND");
  if (has_failed(result)) return failed;  // no findings, but the hunt itself failed
  if (is_idle_shard(hunt)) return terminal.paint(Colour::kYellow, "SKIPPED");
  const bool planted = !hunt.selections.front().scenario.mutant.empty();
  if (planted && result.unexpected == 0 && result.runs > 0) {
    return terminal.paint(Colour::kYellow, "NOT CAUGHT");
  }
  if (!result.missing.empty()) return terminal.paint(Colour::kYellow, "INCOMPLETE");
  if (result.unexpected > 0 || result.runs == 0) return verdict_text("inconclusive", terminal);
  return verdict_text("pass", terminal);
}

// A message may have several lines, such as where two runs diverged and the preceding events.
void add_message(Page& page, const std::string& message) {
  constexpr int kMostLines = 24;
  std::istringstream lines(message);
  int shown = 0;
  for (std::string line; std::getline(lines, line);) {
    if (++shown > kMostLines) return page.line("    ...");
    page.hanging(std::string(4 + std::min(line.find_first_not_of(' '), line.size()), ' '),
                 std::string_view(line).substr(std::min(line.find_first_not_of(' '), line.size())));
  }
}

// The command that repeats the finding from the folder in which the user has started the hunt.
std::string line_as_called(const Hunt& hunt, CampaignFinding finding, const Context& context) {
  Selection selection = hunt.selections[finding.scenario];
  selection.program = context.called;
  if (!finding.reproducer_file.empty())
    finding.reproducer_file = std::filesystem::proximate(finding.reproducer_file).string();
  return reproduce_line(selection, finding);
}

// "seed 9", or "raft/crashes seed 9" in a hunt of several scenarios.
std::string place_of_finding(const Hunt& hunt, const CampaignFinding& finding) {
  const std::string& scenario = hunt.selections[finding.scenario].scenario.name;
  return (hunt.selections.size() == 1 ? "" : scenario + " ") + name_of_run(finding);
}

void add_group(Page& page, const Hunt& hunt, const Group& group, bool details) {
  const CampaignFinding& finding = *group.first;
  const Selection& selection = hunt.selections[finding.scenario];
  page.blank();
  page.hanging(
      fmt::format("  {}  ", finding.verdict),
      fmt::format(
          "{}{}  {}{}", selection.scenario.name,
          finding.check.empty() ? "" : "  [" + finding.check + "]",
          finding.calm && group.count == 1
              ? "once, without any fault"
              : count_text(group.count, is_guided(hunt) || finding.guided ? "trial" : "seed"),
          group.faults.empty() ? ""
                               : fmt::format(", all under {}", join_with(group.faults, ", "))));
  add_message(page, fmt::format("{}: {}", name_of_run(finding), finding.message));
  const std::vector<std::string> drawn = drawn_for(selection, finding);
  if (details && !drawn.empty()) page.hanging("    drawn: ", join_with(drawn, ", "));
  if (group.checks.size() > 1) {
    page.paragraph(4, "noticed by " + list_text(tally_entries(group.checks), report_width() - 16));
  }
  page.line("    " + reproduce_line(selection, finding));
}

// The first group has its report, or else its message and its command. Each other one has a line,
// but a finding among example requests is a bug of its own, and has its sentence and its command.
void add_findings(Page& page, const Hunt& hunt, const std::vector<Group>& groups, bool details,
                  const Context& context) {
  constexpr size_t kMaxGroups = 10;
  const std::string report = groups.empty() ? "" : stored_report(hunt, *groups.front().first);
  if (!report.empty()) page.append('\n' + report);
  size_t unlisted = 0;
  for (size_t i = 0; i < groups.size(); ++i) {
    const CampaignFinding& finding = *groups[i].first;
    if (details || (i == 0 && report.empty())) add_group(page, hunt, groups[i], details);
    if (details || i == 0) continue;
    if (is_example_finding(finding, hunt.searches)) {
      if (i == 1) page.blank();
      page.item("also found", fmt::format("{}: {}", finding.check, plain(finding.message)));
      page.verbatim("", line_as_called(hunt, finding, context));
      continue;
    }
    if (i >= kMaxGroups) {
      ++unlisted;
      continue;
    }
    const std::string line = fmt::format(
        "{} ({}): {}: {}", place_of_finding(hunt, finding), count_text(groups[i].count, "run"),
        tells_of_a_bug(finding) && !finding.check.empty() ? finding.check : finding.verdict,
        plain(finding.message));
    page.line(fmt::format("{}  {:<12}{}", i == 1 ? "\n" : "", i == 1 ? "also found" : "",
                          cut(line, report_width() - 14)));
  }
  if (unlisted > 0) page.item("", fmt::format("and {} more, which --details lists", unlisted));
}

std::string verdicts_text(const EndingCounts& endings) {
  return join_with(tally_entries(endings.tally()), ", ");
}

// Adds the number of seeds that earlier hunts ran.
void add_store(Page& page, const Hunt& hunt) {
  const CampaignResult& result = hunt.result;
  if (result.runs_before > 0) {
    const bool endless = hunt.options.seeds >= kEndlessSeeds;
    page.item("skipped",
              fmt::format(
                  "{}{}, which earlier hunts have run", count_text(result.runs_before),
                  endless ? " seeds" : fmt::format(" of {}", count_text(result.planned, "seed"))));
  }
  const ScenarioTotals totals = result.totals();
  if (totals.runs() != result.runs) {
    page.item("in all", fmt::format("{} of this revision: {}", count_text(totals.runs(), "run"),
                                    verdicts_text(totals.endings)));
  }
  for (size_t i = 0; i < hunt.selections.size(); ++i) {
    for (const uint64_t seed : unfinished(hunt, i)) {
      page.item("unfinished", "a hunt died while it ran this seed:");
      page.verbatim("", hunt.selections[i].reproduce(seed));
    }
  }
  if (totals.runs_not_summed > 0) {
    page.item("overlap", fmt::format("stores share seeds, so faults, probes and speed leave out {}",
                                     count_text(totals.runs_not_summed, "run")));
  }
}

// Adds the lowest share of successful operations in a run. For several scenarios, see --json.
void add_served(Page& page, const Hunt& hunt) {
  const LeastServed& least = hunt.result.least_served.front();
  if (hunt.selections.size() > 1 || least.ok == UINT64_MAX || least.planned == 0) return;
  const Scenario scenario = resolve(hunt.selections.front().scenario, least.seed);
  if (has_own_workload(scenario.data)) return;  // no number of operations is planned
  page.item("served",
            fmt::format("{} % of the operations succeeded in the worst run; a pass needs {} %",
                        std::min<uint64_t>(least.ok * 100 / least.planned, 100),
                        VALUE_OR_DEFAULT(scenario.data.workload(), minimum_ok_percent)));
}

Json served_json(const Hunt& hunt) {
  Json served = Json::array();
  for (size_t i = 0; i < hunt.result.least_served.size(); ++i) {
    const LeastServed& least = hunt.result.least_served[i];
    if (least.ok == UINT64_MAX) continue;
    const Scenario& scenario = hunt.selections[i].scenario;
    served.push_back({{"scenario", scenario.name},
                      {"seed", least.seed},
                      {"ok", least.ok},
                      {"planned", least.planned}});
  }
  return served;
}

Json finding_json(const Selection& selection, const CampaignFinding& finding) {
  const Json json{{"scenario", selection.scenario.name},
                  {"seed", finding.seed},
                  {"mutant", selection.scenario.mutant},
                  {"verdict", finding.verdict},
                  {"check", finding.check},
                  {"message", finding.message},
                  {"reproduce", reproduce_line(selection, finding)},
                  {"faults", faults_of(finding)},
                  {"broken", finding.broken},
                  {"drawn", drawn_for(selection, finding)},
                  {"guided", finding.guided},
                  {"calm", finding.calm},
                  {"reproducer", finding.reproducer_file.empty() ? Json(nullptr)
                                                                 : Json(finding.reproducer_file)}};
  return with_diagnosis(json, finding.diagnosis);
}

bool is_caught(const Hunt& hunt) {
  const auto& findings = hunt.result.findings;
  return std::any_of(findings.begin(), findings.end(), tells_of_a_bug);
}

// Whether the planted bug was detected; null if none was planted.
Json caught_json(const Hunt& hunt) {
  if (hunt.selections.front().scenario.mutant.empty()) return nullptr;
  return is_caught(hunt);
}

// Counts repeated runs among the requested seeds, the range that `nondeterministic` also covers.
uint64_t runs_twice(const Hunt& hunt) {
  uint64_t runs = 0;
  for (const CheckCounts& counts : hunt.result.checks) runs += counts.run_twice();
  return runs;
}

Json cumulative_json(const ScenarioTotals& totals) {
  return {{"runs", totals.runs()},
          {"verdicts", to_json(totals.endings.tally())},
          {"core_ns", totals.core_time.count()}};
}

}  // namespace

bool is_guided(const Hunt& hunt) { return hunt.options.explorer != Strategy::kUniform; }

Json hunt_json(const Hunt& hunt, std::string_view revision) {
  const CampaignResult& result = hunt.result;
  Json scenarios = Json::array();
  for (const Selection& selection : hunt.selections) scenarios.push_back(selection.scenario.name);
  Json failures = Json::array();
  for (const CampaignFinding& finding : result.findings) {
    failures.push_back(finding_json(hunt.selections[finding.scenario], finding));
  }
  Json groups = Json::array();
  for (const Group& group : groups_of(hunt)) {
    groups.push_back(finding_json(hunt.selections[group.first->scenario], *group.first));
    groups.back()["count"] = group.count;
    groups.back()["checks"] = to_json(group.checks);
    groups.back()["faults_of_all"] = group.faults;
  }
  Json left = Json::array();
  for (size_t i = 0; i < hunt.selections.size(); ++i) {
    for (const uint64_t seed : unfinished(hunt, i)) {
      left.push_back({{"scenario", hunt.selections[i].scenario.name},
                      {"seed", seed},
                      {"reproduce", hunt.selections[i].reproduce(seed)}});
    }
  }
  const ScenarioTotals totals = result.totals();
  return {
      {"scenarios", std::move(scenarios)},
      {"revision", revision},
      {"runs", result.runs},
      {"planned", result.planned},
      {"runs_before", result.runs_before},
      {"interrupted", result.interrupted},
      {"verdicts", to_json(result.endings.tally())},
      {"run_twice", runs_twice(hunt)},
      {"nondeterministic", result.nondeterministic},
      {"failures", std::move(failures)},
      {"groups", std::move(groups)},
      {"missing", result.missing},
      {"gap_details", to_json(result.gaps)},
      {"controls", controls_json(hunt)},
      {"examples", examples_json(hunt)},
      {"evidence", evidence_json(hunt)},
      {"skipped", busy_clients_in(decode_evidence(totals.gap_signs))},
      {"unfinished", std::move(left)},
      {"lost", lost_json(hunt)},
      {"failure", why_it_failed(hunt)},
      {"faults", to_json(totals.faults)},
      {"probes", to_json(totals.probes)},
      {"least_served", served_json(hunt)},
      {"events", totals.events},
      {"wall_ns", result.elapsed.count()},
      {"runs_per_core_second", result.runs_per_core_second()},
      {"cumulative", cumulative_json(totals)},
      {"store", hunt.store.empty() ? Json(nullptr) : Json(hunt.store)},
      {"caught", caught_json(hunt)},
      {"written", hunt.files},
      {"checks", check_tallies_json(hunt)},
      {"explorer", to_string(hunt.options.explorer)},
      {"clients_only", is_clients_only(hunt.selections.front().scenario)},
      {"strategies", strategies_json(hunt)},
      {"estimate", estimate_json(hunt)},
      {"shard", hunt.shard ? Json{{"shard", hunt.shard->number}, {"of", hunt.shard->of}} : Json()},
      {"merged", hunt.merged}};
}

std::vector<Group> groups_of(const Hunt& hunt) {
  Kinship kinship;
  for (const Selection& selection : hunt.selections) {
    const auto same = [&](const Selection& one) {
      const ProtocolSpec& protocol = *selection.scenario.protocol;
      // With --clients-only each scenario has its own copy of the protocol.
      return one.scenario.protocol == &protocol ||
             (is_clients_only(one.scenario) && protocol.components.empty() &&
              one.scenario.protocol->name == protocol.name);
    };
    const auto first = std::find_if(hunt.selections.begin(), hunt.selections.end(), same);
    kinship.code.push_back(static_cast<size_t>(first - hunt.selections.begin()));
    // With --clients-only, an assertion that broke first must not hide what clients saw.
    kinship.one_bug.push_back(!selection.scenario.mutant.empty() &&
                              !is_clients_only(selection.scenario));
  }
  return group_findings(hunt.result.findings, kinship);
}

std::vector<Group> shown_groups_of(const Hunt& hunt) {
  std::vector<Group> groups = groups_of(hunt);
  std::stable_partition(groups.begin(), groups.end(),
                        [](const Group& one) { return tells_of_a_bug(*one.first); });
  return groups;
}

std::string stored_report(const Hunt& hunt, const CampaignFinding& finding) {
  const auto report = hunt.reports.find({finding.scenario, finding.seed, finding.message});
  return report == hunt.reports.end() ? "" : report->second;
}

std::string why_it_failed(const Hunt& hunt) {
  const CampaignResult& result = hunt.result;
  if (!result.failure.empty()) return result.failure;
  if (!result.store_failure.empty()) return result.store_failure;
  const std::vector<std::string> lost = lost_sentences(hunt);
  return lost.empty() ? std::string() : lost.front();
}

std::vector<std::string> lost_sentences(const Hunt& hunt) {
  std::vector<std::string> sentences;
  for (const LostSeeds& seeds : hunt.result.lost) {
    sentences.push_back(fmt::format("{}: {}", lost_sentence(hunt, seeds),
                                    hunt.selections[seeds.scenario].reproduce(seeds.first)));
    if (sentences.size() == kLostShown) break;
  }
  return sentences;
}

std::string reproduce_line(const Selection& selection, const CampaignFinding& finding) {
  if (!finding.reproducer_file.empty()) {
    return fmt::format("{} replay {}", selection.program, shell_word(finding.reproducer_file));
  }
  return classify(finding) == SearchOutcome::kNondeterminism
             ? selection.reproduce_twice(finding.seed)
             : selection.reproduce(finding.seed);
}

std::vector<std::string> drawn_for(const Selection& selection, uint64_t seed) {
  if (selection.scenario.data.draw().empty()) return drawn_in(selection.scenario);
  return drawn_in(resolve(selection.scenario, seed));
}

std::vector<std::string> drawn_for(const Selection& selection, const CampaignFinding& finding) {
  return finding.guided ? std::vector<std::string>() : drawn_for(selection, finding.seed);
}

std::string seeds_text(const Hunt& hunt) {
  const CampaignOptions& options = hunt.options;
  if (options.seeds >= kEndlessSeeds) return fmt::format("from {} on", options.first_seed);
  return fmt::format("{}..{}", options.first_seed, options.first_seed + (options.seeds - 1));
}

namespace {

// The order of `tally` depends on which worker has reported first, so names decide a tie.
std::string rarest_first(Tally tally, size_t lines) {
  std::ranges::sort(tally, {}, [](const auto& row) { return std::tie(row.second, row.first); });
  return list_text(tally_entries(tally), lines * (report_width() - 24));
}

void add_faults(Page& page, const Hunt& hunt) {
  const Tally fired = hunt.result.totals().faults;
  const std::string faults = rarest_first(fired, 3);
  page.item("faults", faults.empty() ? "none fired" : faults);
  std::map<FaultGroup, uint64_t> by_group;
  size_t untried = 0;
  for (const FaultInfo& fault : fault_catalogue()) {
    if (fault.group == FaultGroup::kApplication &&
        !subject_of(hunt.selections.front().scenario).has_own_io)
      continue;
    by_group[fault.group] += count_of(fired, fault.name);
    untried += count_of(fired, fault.name) == 0 ? 1 : 0;
  }
  std::vector<std::string_view> groups;
  for (const auto& [group, times] : by_group) {
    if (times == 0) groups.push_back(to_string(group));
  }
  if (faults.empty() || untried == 0) return;
  std::string absent = join_with(groups, ", ");
  if (groups.size() > 1) absent.replace(absent.rfind(','), 1, " and");
  page.item("not tried",
            fmt::format("{} other kinds of fault{}", untried,
                        groups.empty() ? "" : fmt::format(", among them all {} faults", absent)));
}

void add_statistics(Page& page, const Hunt& hunt) {
  const CampaignResult& result = hunt.result;
  add_strategies(page, hunt);
  add_served(page, hunt);
  // If programs have their own probes, omit the others, which only describe how they were run.
  Tally probes = result.totals().probes;
  if (std::ranges::any_of(probes, [](const auto& probe) { return is_goal(probe.first); }))
    std::erase_if(probes, [](const auto& probe) { return !is_goal(probe.first); });
  std::erase_if(
      probes, [](const auto& probe) { return probe.second == 0 || is_hidden_crash(probe.first); });
  if (!probes.empty())
    page.item("probes",
              fmt::format("{} reached; the rarest: {}", probes.size(), rarest_first(probes, 3)));
  if (runs_twice(hunt) > 0) {
    page.item(
        "repeated",
        fmt::format("{}; {} differed", count_text(runs_twice(hunt), "seed"),
                    result.nondeterministic == 0 ? "none" : count_text(result.nondeterministic)));
  }
  const double speed = result.runs_per_core_second();
  page.item("speed", fmt::format("{} events, {:.{}f} runs per core-second",
                                 count_text(result.totals().events), speed,
                                 speed < 1    ? 2
                                 : speed < 10 ? 1
                                              : 0));
  add_estimate(page, hunt);
  if (!hunt.store.empty()) page.verbatim("store", hunt.store);
}

// "All 20 runs passed, in 3s."
std::string outcome_sentence(const Hunt& hunt) {
  const CampaignResult& result = hunt.result;
  const std::string time =
      result.elapsed < 10s
          ? fmt::format("{:.1f}s", std::chrono::duration<double>(result.elapsed).count())
          : duration_text(std::chrono::duration_cast<std::chrono::seconds>(result.elapsed));
  const std::string took = hunt.merged.is_null() ? fmt::format(" The hunt took {}.", time) : "";
  if (is_idle_shard(hunt)) return "Only the first shard searches among example requests.";
  if (result.runs == 0) return "No run has ended." + took;
  if (has_only_examples(hunt)) {
    const bool is_clean = result.findings.empty() && result.missing.empty() && !has_failed(result);
    return is_clean ? "No trial failed." + took : took.substr(took.empty() ? 0 : 1);
  }
  if (!hunt.searches.empty() && result.findings.empty() &&
      result.endings[Verdict::kPass] == runs_of_seeds(hunt))
    return "No trial failed, and every seed passed." + took;
  if (result.endings[Verdict::kPass] == result.runs) return "Every run passed." + took;
  return fmt::format("The runs ended as: {}.{}", verdicts_text(result.endings), took);
}

// A guided hunt with four times as many runs.
std::string longer(const Hunt& hunt, const Context& context) {
  std::string scenarios;
  for (const Selection& selection : hunt.selections) {
    scenarios += (scenarios.empty() ? "" : " ") + selection.where;
  }
  const CampaignOptions& options = hunt.options;
  const uint64_t last = options.first_seed + 4 * options.seeds - 1;
  const bool real_time = hunt.selections.front().scenario.data.real_time();
  const std::string seeds =
      options.first_seed == 1 ? seed_text(last) : fmt::format("{}..{}", options.first_seed, last);
  return fmt::format("{} hunt {}{} --seeds {}{}", context.called, scenarios,
                     hunt.selections.front().options, seeds, real_time ? "" : " --explorer auto");
}

std::vector<NextStep> steps_after(const Hunt& hunt, const Context& context) {
  const CampaignResult& result = hunt.result;
  std::vector<NextStep> steps;
  if (result.interrupted || has_failed(result)) return steps;
  if (is_caught(hunt)) return steps;
  const Scenario& scenario = hunt.selections.front().scenario;
  if (!scenario.mutant.empty() && is_kept(scenario.mutant, context)) {
    steps.push_back({fmt::format("{} replay {}", context.called, scenario.mutant),
                     "see a kept run in which the planted bug shows"});
  }
  const bool lacks_shards = !hunt.merged.is_null() && !hunt.merged["missing_shards"].empty();
  const bool may_be_chance = std::ranges::any_of(result.gaps, [](const Gap& gap) {
    return !can_be_declared(gap.kind) || gap.kind == Gap::Kind::kNeverOk ||
           gap.kind == Gap::Kind::kClientLeft ||
           (gap.kind == Gap::Kind::kNoFault && gap.subject.empty());
  });
  if (may_be_chance && !lacks_shards && !has_only_examples(hunt) &&
      hunt.options.seeds < kEndlessSeeds / 4) {
    steps.push_back({longer(hunt, context), "more seeds reach more"});
  }
  return steps;
}

// ", explorer auto, clients only"; empty for a uniform hunt with all checks.
std::string manner_text(const Hunt& hunt) {
  std::string text;
  if (is_guided(hunt)) text += fmt::format(", explorer {}", to_string(hunt.options.explorer));
  if (is_clients_only(hunt.selections.front().scenario)) text += ", clients only";
  if (hunt.shard) text += fmt::format(", shard {}/{}", hunt.shard->number, hunt.shard->of);
  return text;
}

// `shown` is the group whose report follows, or null.
std::string runs_in_headline(const Hunt& hunt, const Group* shown) {
  const CampaignResult& result = hunt.result;
  if (shown != nullptr && !is_example_finding(*shown->first, hunt.searches)) {
    return place_of_finding(hunt, *shown->first) +
           (result.runs == 1 ? ""
                             : fmt::format("; {} of {} failed like it", count_text(shown->count),
                                           count_text(result.runs, "run")));
  }
  uint64_t findings = 0;
  for (const auto& [scenario, search] : hunt.searches)
    findings += static_cast<uint64_t>(search.finding_size());
  std::string text = trials_text(hunt);
  if (findings > 0) text = fmt::format("{} in {}", count_text(findings, "finding"), text);
  if (!has_run_seeds(hunt)) return text.empty() ? "no trials" : text;
  text += (text.empty() ? "" : "; ") + count_text(runs_of_seeds(hunt), "run");
  // A hunt that ended early has not run the seeds that it was given.
  if (result.runs == result.planned || !is_caught(hunt)) text += ", seeds " + seeds_text(hunt);
  return text;
}

// What the hunt has tested, and what it has not.
void add_summary(Page& page, const Hunt& hunt, bool details) {
  const CampaignResult& result = hunt.result;
  for (const std::string& sentence : result.missing) page.item("missing", sentence);
  add_example_summaries(page, hunt, details ? ExampleDetail::kAll : ExampleDetail::kUsual);
  if (!has_run_seeds(hunt)) return;
  add_faults(page, hunt);
  for (const std::string& sentence : busy_clients_in(decode_evidence(result.totals().gap_signs)))
    page.item("skipped", sentence);
  add_controls(page, hunt);
  add_evidence(page, hunt, details);
  add_check_tallies(page, hunt, details);
}

// Explains whether the same command resumes an interrupted hunt.
std::string how_to_go_on(const Hunt& hunt) {
  if (has_only_examples(hunt)) return "the same command starts the search over";
  if (subject_of(hunt.selections.front().scenario).is_users_code &&
      !guest::support().obstacle.empty()) {
    return "the same command starts over, since without the supervisor the program's files are "
           "unknown; --seeds A..B takes others";
  }
  if (hunt.store.empty()) {
    return "the same command starts over, since results were not kept; with --store FILE it would "
           "go on";
  }
  if (hunt.options.seeds >= kEndlessSeeds && !hunt.shard)
    return "the same command goes on with other seeds";
  return "the same command goes on where this one was interrupted";
}

}  // namespace

std::string hunt_text(const Hunt& hunt, bool details, const Context& context) {
  const CampaignResult& result = hunt.result;
  const std::vector<Group> groups = shown_groups_of(hunt);
  const CampaignFinding* const shown =
      groups.empty() || stored_report(hunt, *groups.front().first).empty() ? nullptr
                                                                           : groups.front().first;
  std::vector<std::string> names;
  for (const Selection& selection : hunt.selections) names.push_back(selection.scenario.name);
  const std::string& mutant = hunt.selections.front().scenario.mutant;
  const std::string runs = runs_in_headline(hunt, shown == nullptr ? nullptr : &groups.front());
  Page page;
  const std::string word = headline(hunt, Terminal());
  page.hanging(word + "  ",
               fmt::format("{}{}  {}{}", join_with(names, " "),
                           mutant.empty() ? "" : "  mutant " + mutant, runs, manner_text(hunt)));
  const bool has_summary = shown == nullptr || details;
  if (has_summary) page.paragraph(2, outcome_sentence(hunt));
  if (shown == nullptr)
    qualifications(page, *hunt.selections.front().scenario.protocol, result.totals().probes);
  add_findings(page, hunt, groups, details, context);
  page.blank();
  for (size_t i = 0; i < std::min(result.lost.size(), kLostShown); ++i) {
    page.item("lost", lost_sentence(hunt, result.lost[i]));
    page.verbatim("", hunt.selections[result.lost[i].scenario].reproduce(result.lost[i].first));
  }
  if (has_summary) {
    add_summary(page, hunt, details);
  } else {
    add_example_summaries(page, hunt, ExampleDetail::kBrief);
  }
  add_store(page, hunt);
  if (details && has_run_seeds(hunt)) add_statistics(page, hunt);
  const std::string next = shown == nullptr ? "" : line_as_called(hunt, *shown, context);
  for (const std::string& file : hunt.files) {
    if (!next.ends_with(file) && !is_example_reproducer(hunt, file)) page.verbatim("written", file);
  }
  if (result.interrupted) page.item("to go on", how_to_go_on(hunt));
  if (shown != nullptr) page.verbatim("next:", next + " --details");
  if (const std::vector<NextStep> steps = steps_after(hunt, context); !steps.empty()) {
    page.blank();
    next_steps(page, steps);
  }
  return headline(hunt, context.terminal) + page.take().substr(word.size());
}

}  // namespace seedbed
