#include "tools/cli/learn/design.h"

#include <fmt/format.h>
#include <google/protobuf/text_format.h>

#include <algorithm>
#include <iterator>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/explore/metric.h"
#include "sim/report/chart/scale.h"
#include "sim/report/text.h"
#include "sim/run/defaults.h"
#include "sim/run/plan/phases.h"
#include "sim/run/text/text_blocks.h"
#include "tools/cli/common/selection.h"

namespace seedbed::learn {
namespace {

// The component called `name` and those that it uses, in the design's order, each with its servers
// listed. Empty if there is no such component.
std::vector<run::Component> components_for(const std::string& name, const run::Scenario& design) {
  std::vector<run::Component> needed;
  std::set<std::string> names{name};
  for (int i = design.component_size() - 1; i >= 0; --i) {  // a component uses only earlier ones
    run::Component component = design.component(i);
    if (!names.contains(component.name())) continue;
    names.insert(component.uses().begin(), component.uses().end());
    if (component.server().empty()) {
      for (int server = 1; server <= VALUE_OR_DEFAULT(design, servers); ++server) {
        component.add_server(server);
      }
    }
    needed.insert(needed.begin(), std::move(component));
  }
  return needed;
}

// Numbers the servers in use from 1, since every server must run a component. Returns their count.
int renumber_servers(std::vector<run::Component>& components) {
  std::set<int32_t> used;
  for (const run::Component& one : components)
    used.insert(one.server().begin(), one.server().end());
  for (run::Component& one : components) {
    for (int32_t& server : *one.mutable_server()) {
      server = static_cast<int32_t>(std::distance(used.begin(), used.find(server))) + 1;
    }
  }
  return static_cast<int>(used.size());
}

// The part's scenario with the learner's components. Throws ConfigError if they do not fit it.
Scenario place_in_story(std::vector<run::Component> components, run::Scenario story,
                        const std::string& name, const Context& context) {
  const int servers = renumber_servers(components);
  if (servers > story.servers()) {
    throw ConfigError(fmt::format("{} is placed on {} servers, and the story has only {}",
                                  components.back().name(), servers, story.servers()));
  }
  story.set_servers(servers);
  if (story.zones() > servers) story.set_zones(servers);  // a fault of an empty zone hits nothing
  for (run::Component& component : components) {
    component.clear_workload();
    component.set_clients(&component == &components.back() ? story.clients() : 0);
    *story.add_component() = component;
  }
  story.clear_clients();
  // A story's deadlines are part of its task, so the default ones are binding too.
  story.mutable_limits()->set_finish_ms(static_cast<int32_t>(finish_bound(story) / 1ms));
  story.mutable_limits()->set_settle_ms(static_cast<int32_t>(settle_time(story) / 1ms));
  std::string text;
  CHECK(google::protobuf::TextFormat::PrintToString(story, &text));
  return parse_scenario(text, name, name, context.protocols);
}

// Returns a sentence if the runs miss the requirement, and an empty text otherwise.
std::string shortfall(const Requirement& requirement, const Metric& metric,
                      const Measures& measures) {
  const bool is_upper = requirement.bound_case() == Requirement::kAtMost;
  const double scale = metric.unit == "ns" ? 1e6 : 1;
  const double bound = (is_upper ? requirement.at_most() : requirement.at_least()) * scale;
  const std::optional<double> value = value_of(metric, measures);
  if (value && (is_upper ? *value <= bound : *value >= bound)) return "";
  return fmt::format("{}, in {}: {}. The story needs at {} {}.", metric.title,
                     count_text(measures.runs(), "run"),
                     value ? quantity_text(*value, metric.unit) : "no data",
                     is_upper ? "most" : "least", quantity_text(bound, metric.unit));
}

Mark measure_design(const Scenario& scenario, const Course& course, const Attempt& attempt,
                    const Part& part, const MarkingOptions& options) {
  // The seeds are consecutive, so that one command repeats a figure.
  const uint64_t first = nth_seed(options, scenario.name, 1);
  const uint64_t count = options.seeds.value_or(part.seeds());
  const Measures measures = measure(scenario, {.first_seed = first, .count = count});
  for (const Requirement& requirement : part.requirement()) {
    std::string name = requirement.measure();
    // A function or check is that of the part's component, and not of one that it uses.
    if (const size_t colon = name.find(':'); colon != std::string::npos) {
      name.insert(colon + 1, part.component() + ":");
    }
    const Metric metric = parse_metric(name);
    const std::string missed = shortfall(requirement, metric, measures);
    if (missed.empty()) continue;
    Mark mark = failure(requirement.name(), missed);
    if (!options.record && options.explain_in_lines == 0) return mark;
    const std::filesystem::path file =
        (attempt.folder / "build" / (part.name() + std::string(kScenarioSuffix)))
            .lexically_normal();
    write_text(file, to_text(scenario));
    mark.set_command(fmt::format("{} compare {} --seeds {}..{} --measure {}",
                                 course.context().called, shell_word(file.string()), first,
                                 first + count - 1, name));
    return mark;
  }
  Mark mark;
  mark.set_passed(true);
  return mark;
}

}  // namespace

Mark mark_design(const Course& course, const Attempt& attempt, const Part& part,
                 const MarkingOptions& options) {
  run::Scenario story;
  read_message(attempt.exercise_folder / scenario_file(part.name()), &story);
  const std::string text = read_text(attempt.source());
  const std::string place = attempt.source().string();
  Scenario scenario;
  try {
    std::vector<run::Component> components;
    if (position_of_name(text, "component")) {
      const Scenario design = parse_scenario(text, place, place, course.context().protocols);
      components = components_for(part.component(), design.data);
    }
    if (components.empty()) {
      return failure(kPlaced,
                     fmt::format("{} has no component called {}", place, part.component()));
    }
    scenario = place_in_story(std::move(components), std::move(story),
                              attempt.name + "/" + part.name(), course.context());
  } catch (const ConfigError& error) {
    return failure(kLoads, error.what());
  }
  return measure_design(scenario, course, attempt, part, options);
}

}  // namespace seedbed::learn
