#include "sim/explore/reproducer/drawn_passes.h"

#include <fmt/format.h>

#include <string>
#include <vector>

#include "sim/run/draw.h"
#include "sim/run/roles/drawn_settings.h"

namespace seedbed {
namespace {

// Gives a drawn field the first of `values` with which the run still fails.
bool try_drawn_values(Shrinker& shrinker, std::string_view field,
                      const std::vector<std::string>& values) {
  const std::optional<std::string> present = drawn_value(shrinker.best().scenario, field);
  if (!present) return false;
  std::vector<ShrinkEdit> edits;
  for (const std::string& value : values) {
    if (value == *present) break;
    const std::string assignment = fmt::format("{}={}", field, value);
    edits.push_back({[=](Reproducer& r) { assign_drawn(r.scenario, assignment); }});
  }
  return shrinker.try_first(edits).has_value();
}

std::vector<std::string> numbers_below(int64_t present, int64_t least) {
  std::vector<std::string> numbers{fmt::to_string(least)};
  for (const int64_t divisor : {16, 2}) {
    if (present / divisor > least) numbers.push_back(fmt::to_string(present / divisor));
  }
  return numbers;
}

}  // namespace

bool simplify_drawn(Shrinker& shrinker) {
  const Scenario scenario = shrinker.best().scenario;
  const run::Workload& workload = scenario.data.workload();
  if (!workload.vary() && scenario.data.setting().empty()) return false;
  shrinker.say("drawn values");
  bool changed = false;
  for (const auto& [name, alternatives] : settings_in(scenario, Templates::kRead)) {
    if (alternatives.empty()) continue;
    changed |= try_drawn_values(shrinker, field_of_setting(name), {usual_value(alternatives)});
  }
  if (!workload.vary()) return changed;
  changed |= try_drawn_values(shrinker, "workload.max_value_bytes",
                              numbers_below(workload.max_value_bytes(), 0));
  changed |= try_drawn_values(shrinker, "workload.keys", numbers_below(workload.keys(), 1));
  changed |= try_drawn_values(shrinker, "workload.at_once_percent", {"0"});
  changed |= try_drawn_values(shrinker, kOmittedOperationsField, {"0"});
  return changed;
}

}  // namespace seedbed
