#include "tools/cli/choose/answer.h"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <optional>
#include <utility>

#include "sim/core/check.h"
#include "sim/core/join.h"
#include "sim/report/chart/scale.h"
#include "sim/report/text.h"
#include "tools/cli/run/compare_tables.h"

namespace seedbed::choose {
namespace {

using Systems = std::vector<const SystemEvidence*>;

// What the runs say about one part of the advice.
struct Conclusion {
  Part part;
  std::vector<std::string> meeting = {};   // the part's systems that miss no requirement
  std::vector<std::string> problems = {};  // sentences; empty if `meeting` is not
};

std::string joined(const std::vector<std::string>& words) { return join_with(words, ", "); }

std::string figure_text(const std::optional<double>& value, std::string_view unit) {
  return value ? quantity_text(*value, unit) : "-";
}

bool misses_latency(const SystemEvidence* system) {
  return std::ranges::count(system->misses, kMissesLatency) > 0;
}

// "dynamo, at 12.0 ms". `systems` is not empty.
std::string fastest_of(const Systems& systems) {
  const SystemEvidence* fastest = std::ranges::min(systems, {}, [](const SystemEvidence* system) {
    return system->value(kBoundedMetric).value_or(std::numeric_limits<double>::infinity());
  });
  return fmt::format("{}, at {}", fastest->system,
                     figure_text(fastest->value(kBoundedMetric), "ns"));
}

std::string latency_problem(const Systems& own, const Comparison& comparison, Duration bound) {
  Systems all;
  for (const SystemEvidence& system : comparison.systems) all.push_back(&system);
  const std::string bound_text = quantity_text(static_cast<double>(bound.count()), "ns");
  if (std::ranges::all_of(all, misses_latency)) {
    return fmt::format("No candidate meets the latency bound of {}: the fastest is {}.", bound_text,
                       fastest_of(all));
  }
  std::erase_if(all, misses_latency);
  std::vector<std::string> others;
  for (const SystemEvidence* system : all) others.push_back(system->system);
  return fmt::format(
      "No system of this approach meets the latency bound of {}: the fastest is {}. Of other "
      "approaches, these do: {}.",
      bound_text, fastest_of(own), joined(others));
}

Conclusion conclude(const Part& part, const Answer& answer) {
  const auto comparison =
      std::ranges::find(answer.comparisons, part.is_transactional, &Comparison::is_transactional);
  CHECK(comparison != answer.comparisons.end());
  Conclusion conclusion{.part = part};
  Systems own;
  for (const SystemEvidence& system : comparison->systems) {
    if (std::ranges::count(part.systems, system.system) == 0) continue;
    own.push_back(&system);
    if (system.misses.empty()) conclusion.meeting.push_back(system.system);
  }
  if (!conclusion.meeting.empty()) return conclusion;
  if (answer.requirements.max_latency && std::ranges::all_of(own, misses_latency)) {
    conclusion.problems.push_back(
        latency_problem(own, *comparison, *answer.requirements.max_latency));
    return conclusion;
  }
  for (const SystemEvidence* system : own) {
    conclusion.problems.push_back(
        fmt::format("{} fails on {}.", system->system, join_with(system->misses, " and ")));
  }
  return conclusion;
}

std::vector<Conclusion> conclusions_of(const Answer& answer) {
  std::vector<Conclusion> conclusions;
  for (const Part& part : answer.advice.parts) conclusions.push_back(conclude(part, answer));
  return conclusions;
}

void add_comparison(Page& page, const Comparison& comparison, SeedRange seeds) {
  page.blank();
  page.paragraph(0,
                 fmt::format("Evidence from {} of each system, on {}. Latency is without faults; "
                             "the other figures are under partitions and crashes.",
                             count_text(seeds.count, "seed"),
                             comparison.is_transactional ? "bank transactions" : "gets and puts"));
  page.blank();
  std::vector<std::string> head{"system"};
  for (const Figure& figure : comparison.systems.front().figures)
    head.push_back(figure.metric.text);
  if (comparison.is_transactional) head.emplace_back("broken checks");
  head.emplace_back("fails on");
  MarkdownTable table(std::move(head));
  for (const SystemEvidence& system : comparison.systems) {
    std::vector<std::string> row{system.system};
    for (const Figure& figure : system.figures) {
      row.push_back(figure_text(figure.value, figure.metric.unit));
    }
    if (comparison.is_transactional) {
      row.push_back(system.broken_checks.empty() ? "none" : joined(system.broken_checks));
    }
    row.push_back(joined(system.misses));
    table.add(std::move(row));
  }
  page.append(table.text());
  page.blank();
  page.line("To repeat the figures:");
  page.line("  " + comparison.calm_command);
  page.line("  " + comparison.fault_command);
}

Json system_json(const SystemEvidence& system) {
  Json figures = Json::object();
  for (const Figure& figure : system.figures) {
    figures[figure.metric.text] = {{"value", figure.value ? Json(*figure.value) : Json()},
                                   {"unit", figure.metric.unit},
                                   {"command", figure.command}};
  }
  return {{"system", system.system},
          {"figures", figures},
          {"broken_checks", system.broken_checks},
          {"fails_on", system.misses}};
}

}  // namespace

bool is_met(const Answer& answer) {
  return answer.advice.contradictions.empty() &&
         std::ranges::none_of(conclusions_of(answer),
                              [](const Conclusion& one) { return one.meeting.empty(); });
}

std::string answer_text(const Answer& answer) {
  const Advice& advice = answer.advice;
  Page page;
  for (const Contradiction& contradiction : advice.contradictions) {
    page.line(
        fmt::format("Contradictory requirements: {}", join_with(contradiction.flags, " and ")));
    page.paragraph(2, contradiction.reason);
    page.blank();
  }
  page.line(fmt::format("Approach: {}{}", advice.approach,
                        advice.examples.empty() ? "" : " (" + advice.examples + ")"));
  page.paragraph(2, fmt::format("Rule {}: {}.", advice.rule, advice.reason));
  for (const Conclusion& conclusion : conclusions_of(answer)) {
    page.blank();
    page.paragraph(0, fmt::format("For {}: {}", conclusion.part.need, conclusion.part.approach));
    if (!conclusion.meeting.empty()) {
      page.paragraph(2, fmt::format("In these runs, the requirements are met by {}.",
                                    joined(conclusion.meeting)));
    }
    for (const std::string& problem : conclusion.problems) page.paragraph(2, problem);
  }
  for (const Comparison& comparison : answer.comparisons) {
    add_comparison(page, comparison, answer.seeds);
  }
  return page.take();
}

Json answer_json(const Answer& answer) {
  const Advice& advice = answer.advice;
  Json json{{"approach", advice.approach},     {"rule", advice.rule},
            {"reason", advice.reason},         {"met", is_met(answer)},
            {"contradictions", Json::array()}, {"parts", Json::array()},
            {"evidence", Json::array()}};
  for (const Contradiction& contradiction : advice.contradictions) {
    json["contradictions"].push_back(
        {{"flags", contradiction.flags}, {"reason", contradiction.reason}});
  }
  for (const Conclusion& conclusion : conclusions_of(answer)) {
    json["parts"].push_back({{"need", conclusion.part.need},
                             {"approach", conclusion.part.approach},
                             {"systems", conclusion.part.systems},
                             {"met_by", conclusion.meeting},
                             {"problems", conclusion.problems}});
  }
  for (const Comparison& comparison : answer.comparisons) {
    Json systems = Json::array();
    for (const SystemEvidence& system : comparison.systems) systems.push_back(system_json(system));
    json["evidence"].push_back(
        {{"transactional", comparison.is_transactional}, {"systems", systems}});
  }
  return json;
}

}  // namespace seedbed::choose
