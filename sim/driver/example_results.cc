#include "sim/driver/example_results.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>

#include "sim/core/join.h"
#include "sim/explore/stored_diagnosis.h"
#include "sim/run/gaps/gaps.h"

namespace seedbed {
namespace {

Gap gap_without_trials(const explore::ExampleSearch& search) {
  Gap gap{.kind = Gap::Kind::kNoTrial, .cause = "no requests were overlapped or cut short"};
  if (search.is_out_of_time()) {
    gap.cause += ", because the time ran out";
    gap.remedy = "Give more --time";
  } else if (search.requests() == 0) {
    gap.cause += ", because there is no example request to a service";
    gap.remedy = "Add requests to the ports that the services publish";
  } else if (!search.never_succeeded().empty()) {
    gap.cause += ", and some never succeeded";
    gap.remedy = "Repair the requests, so that each succeeds when they are sent in their order";
  } else {
    gap.cause += ", because none of them changes any data";
    gap.remedy = "Add requests that write, such as a POST";
  }
  return gap;
}

Gap gap_of_dropped_effects(const explore::ExampleSearch& search) {
  Gap gap{.kind = Gap::Kind::kUnnoticedEffect};
  gap.cause = search.unnoticed().empty()
                  ? "no writing request succeeded, so nothing shows that the comparison can fail"
                  : "the comparison did not notice the dropped effect of any writing request: " +
                        join_with(search.unnoticed(), ", ");
  gap.remedy = "Add requests that write and succeed, and others that read what they have written";
  return gap;
}

std::vector<Gap> gaps_of_search(const explore::ExampleSearch& search) {
  std::vector<Gap> gaps;
  for (const std::string& sentence : search.unrepeated()) {
    gaps.push_back({.kind = Gap::Kind::kUnrepeatedTrial,
                    .cause = sentence,
                    .remedy = "Look for nondeterminism with `run --twice`"});
  }
  if (!search.finding().empty() || !search.failure().empty()) return gaps;
  for (const explore::ExampleGap& gap : search.gap()) {
    gaps.push_back({.kind = gap_kind_named(gap.kind()).value_or(Gap::Kind::kUnjudgedTrial),
                    .subject = gap.subject(),
                    .cause = gap.cause(),
                    .remedy = gap.remedy()});
  }
  if (search.overlaps() + search.cuts() == 0) {
    gaps.push_back(gap_without_trials(search));
  } else if (search.is_out_of_time()) {
    gaps.push_back({.kind = Gap::Kind::kUnfinishedSearch,
                    .cause = "--time ended the search at " + search.last_work(),
                    .remedy = "Give more --time"});
  } else if (search.noticed().empty() &&
             std::ranges::count(gaps, Gap::Kind::kUnnoticedEffect, &Gap::kind) == 0) {
    gaps.push_back(gap_of_dropped_effects(search));
  }
  return gaps;
}

void count_check_of_trials(const std::string& name, Verdict verdict, uint64_t trials,
                           CheckCounts& counts) {
  RunResult run;
  run.verdict = verdict;
  if (!name.empty()) {
    run.checks.emplace_back().name = name;
    run.checks.back().status = verdict == Verdict::kPass        ? CheckStatus::kPass
                               : verdict == Verdict::kLiveness  ? CheckStatus::kLiveness
                               : verdict == Verdict::kViolation ? CheckStatus::kViolation
                                                                : CheckStatus::kInconclusive;
  }
  counts.add(summarise_checks(run, /*run_twice=*/false), trials);
}

void count_checks_of_search(const explore::ExampleSearch& search, CheckCounts& counts) {
  std::map<std::string, uint64_t> passes{{"Overlap", search.overlaps()},
                                         {"CutShort", search.cuts()}};
  if (search.repetitions() > 0) passes["Once"] = search.repetitions();
  if (search.replica_trials() > 0) passes["Replicas"] = search.replica_trials();
  for (const explore::ExampleFinding& found : search.finding()) {
    const explore::Report& report = found.report();
    if (const auto own = passes.find(report.check()); own != passes.end() && own->second > 0)
      --own->second;
    if (report.verdict() < kVerdicts)
      count_check_of_trials(report.check(), static_cast<Verdict>(report.verdict()), 1, counts);
  }
  for (const auto& [check, trials] : passes)
    count_check_of_trials(check, Verdict::kPass, trials, counts);
}

void count_trials_as_runs(explore::ExampleSearch& search, ScenarioTotals& totals,
                          CampaignResult& result) {
  const auto findings = static_cast<uint64_t>(search.finding_size());
  EndingCounts endings;
  for (const explore::ExampleFinding& found : search.finding())
    ++endings[static_cast<Ending>(found.report().verdict())];
  endings[Ending::kExplored] = std::max<uint64_t>(search.trials(), findings) - findings;
  totals.endings.add(endings);
  totals.core_time += std::chrono::nanoseconds(search.core_ns());
  result.endings.add(endings);
  search.set_counted_runs(endings.total());
  result.runs += endings.total();
  result.planned += endings.total();
}

// A search is stored at each finding, and at its end.
std::optional<explore::ExampleSearch> furthest_search_in(const std::set<std::string>& records) {
  const auto rank = [](const explore::ExampleSearch& search) {
    const auto without_file =
        std::ranges::count(search.finding(), "", &explore::ExampleFinding::file);
    return std::tuple(search.finding_size(), search.trials(), -without_file, search.core_ns());
  };
  const auto is_damaged = [](const explore::ExampleFinding& found) {
    return found.report().verdict() >= kEndings;
  };
  std::optional<explore::ExampleSearch> best;
  for (const std::string& bytes : records) {
    explore::ControlRecord record;
    if (!record.ParseFromString(bytes) || !record.has_examples() ||
        std::ranges::any_of(record.examples().finding(), is_damaged))
      continue;
    if (!best || rank(record.examples()) > rank(*best)) best = record.examples();
  }
  return best;
}

}  // namespace

CampaignFinding campaign_finding_of(const explore::ExampleFinding& found, size_t scenario,
                                    uint64_t seed_of_search) {
  const explore::Report& report = found.report();
  const bool is_trial = found.trial() != 0;
  return {.scenario = scenario,
          .seed = is_trial ? found.trial() : seed_of_search,
          .verdict = std::string(to_string(static_cast<Ending>(report.verdict()))),
          .check = report.check(),
          .message = report.reason(),
          .guided = is_trial,
          .reproducer = report.reproducer(),
          .reproducer_file = found.file(),
          .diagnosis = from_wire(report.diagnosis()),
          .calm = !is_trial,
          .is_only_in_rows = found.is_only_in_rows()};
}

bool is_example_finding(const CampaignFinding& finding, const ExampleSearches& searches) {
  const auto search = searches.find(finding.scenario);
  return search != searches.end() &&
         std::ranges::any_of(search->second.finding(), [&](const explore::ExampleFinding& found) {
           return found.report().reproducer() == finding.reproducer;
         });
}

void add_example_searches(ExampleSearches& searches, const CampaignOptions& options,
                          CampaignResult& result) {
  std::vector<CampaignFinding> findings;
  for (auto& [position, search] : searches) {
    const Scenario& scenario = options.scenarios.at(position);
    std::set<std::pair<std::string, std::string>> sites;  // with their checks
    for (const explore::ExampleFinding& found : search.finding()) {
      findings.push_back(campaign_finding_of(found, position, search.seed()));
      // The search has told its findings apart, so no report may group one with another.
      std::string& site = findings.back().diagnosis.site;
      if (found.trial() != 0 &&
          (site.empty() || !sites.emplace(found.report().check(), site).second))
        site += fmt::format("{}trial {}", site.empty() ? "" : ", ", found.trial());
      ++result.unexpected;
      if (findings.back().verdict == to_string(Verdict::kInconclusive)) ++result.inconclusive;
    }
    count_checks_of_search(search, result.checks.at(position));
    ScenarioTotals& totals = result.scenarios.at(position);
    if (totals.runs() == 0) count_trials_as_runs(search, totals, result);
    if (!search.failure().empty() && result.failure.empty()) {
      result.failure = fmt::format(
          "the search among the example requests of {} has failed{}: {}", scenario.name,
          search.last_work().empty() ? "" : " (" + search.last_work() + ")", search.failure());
    }
    if (!search.is_complete() && !search.is_out_of_time()) result.came_to_its_end = false;
    if (result.interrupted) continue;
    for (Gap& gap : gaps_of_search(search)) {
      if (declares_gap(scenario.data, gap)) continue;
      gap.scenario = scenario.name;
      result.add_gap(with_way_to_declare(std::move(gap)));
    }
  }
  result.findings.insert(result.findings.begin(), findings.begin(), findings.end());
}

std::string untried_examples(const explore::ExampleSearch& search) {
  if (search.is_complete() || search.last_work().empty()) return "";
  return fmt::format("the rest of the search, which {} at {}",
                     search.is_out_of_time() ? "--time ended" : "ended", search.last_work());
}

void store_example_search(explore::ExampleSearch search, size_t scenario, Store& store) {
  for (explore::ExampleFinding& finding : *search.mutable_finding()) {
    if (!finding.file().empty())
      finding.set_file(std::filesystem::absolute(finding.file()).lexically_normal().string());
  }
  search.clear_counted_runs();
  explore::ControlRecord record;
  record.set_control(explore::ControlRecord::EXAMPLES);
  *record.mutable_examples() = std::move(search);
  store.add_control(scenario, record.SerializeAsString());
}

std::optional<explore::ExampleSearch> example_search_in(const Kept& kept) {
  std::optional<explore::ExampleSearch> search = furthest_search_in(kept.controls);
  if (!search) return search;
  // The files may be those of another machine.
  for (explore::ExampleFinding& finding : *search->mutable_finding()) finding.clear_file();
  return search;
}

std::vector<StoredFinding> read_example_findings(const std::string& store) {
  std::vector<StoredFinding> findings;
  for (const auto& [key, records] : read_control_records(store)) {
    const std::optional<explore::ExampleSearch> search = furthest_search_in(records);
    if (!search) continue;
    for (const explore::ExampleFinding& found : search->finding()) {
      findings.push_back({.scenario = key.scenario,
                          .mutant = key.mutant,
                          .revision = key.revision,
                          .finding = campaign_finding_of(found, 0, search->seed())});
    }
  }
  return findings;
}

}  // namespace seedbed
