#include "tools/cli/hunt/page.h"

#include <fmt/format.h>

#include <string>
#include <utility>
#include <vector>

#include "sim/core/join.h"
#include "sim/report/page/columns.h"

namespace seedbed {

Json hunt_page(const Hunt& hunt, const Context& context) {
  Context without_colour = context;
  without_colour.terminal.colour = false;
  std::vector<std::string> names;
  for (const Selection& selection : hunt.selections) names.push_back(selection.scenario.name);
  const std::string& mutant = hunt.selections.front().scenario.mutant;
  Json result = hunt_json(hunt, hunt.options.revision);
  result.erase("failures");  // the groups represent them
  // A number of JavaScript has only 53 bits.
  for (Json& group : result["groups"]) group["seed"] = group["seed"].dump();
  return {{"kind", "campaign"},
          {"title",
           fmt::format("{}{}", join_with(names, ", "), mutant.empty() ? "" : "  mutant " + mutant)},
          {"report", printable_lines(hunt_text(hunt, /*details=*/true, without_colour))},
          {"lost", lost_sentences(hunt)},
          {"hunt", std::move(result)}};
}

}  // namespace seedbed
