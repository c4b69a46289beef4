#include "protocols/maelstrom/checks/judge.h"

#include <algorithm>
#include <utility>

#include "sim/run/defaults.h"
#include "sim/run/roles/program_roles.h"

namespace seedbed::maelstrom {

Judge::Judge(std::string name, const Setup& setup, Rule rule)
    : Checker(std::move(name)),
      observed_(setup.views->get<Observed>()),
      rule_(rule),
      scenario_(*setup.scenario),
      options_(setup.options_as<wire::Options>()),
      planned_operations_(VALUE_OR_DEFAULT(setup.scenario->workload(), operations)),
      // Final reads wait for half of the bound. The rest is a margin for clients that finish later.
      time_to_spread_(setup.liveness_bound * 2 / 5) {}

std::string Judge::role(NodeId node) const {
  const run::Role* const found = role_of(scenario_, node);
  return found == nullptr ? "" : found->name();
}

void Judge::find(Breach breach) {
  const Contrast contrast{.expected = std::move(breach.due),
                          .decided = breach.facts.front(),
                          .topics = std::move(breach.topics),
                          .diagnosis = {breach.cause, role(breach.facts.front().node)}};
  std::stable_sort(breach.facts.begin(), breach.facts.end(),
                   [](const Fact& a, const Fact& b) { return a.event < b.event; });
  const EventIndex noticed = breach.facts.back().event;
  conclude(breach.status, std::move(breach.message), std::move(breach.facts), noticed, contrast);
}

CheckSpec check(std::string name, std::string promise, Judge::Rule rule,
                bool (*applies)(const wire::Options& options)) {
  const auto make = [=](const Setup& setup) -> std::unique_ptr<Checker> {
    if (applies != nullptr && !applies(setup.options_as<wire::Options>())) return nullptr;
    return std::make_unique<Judge>(name, setup, rule);
  };
  return {std::move(name), std::move(promise), Evidence::kWorld, make};
}

}  // namespace seedbed::maelstrom
