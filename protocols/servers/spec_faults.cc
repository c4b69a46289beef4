#include "protocols/servers/spec_faults.h"

#include <fmt/format.h>

#include <string>
#include <utility>

#include "protocols/servers/servers.pb.h"
#include "sim/programs/node/role_rules.h"
#include "sim/programs/plan/program_plan.h"
#include "sim/run/scenario.pb.h"

namespace seedbed::servers {

std::optional<Objection> objection_to_faults(const Setup& setup) {
  const run::Scenario& data = *setup.scenario;
  programs::TextRules rules(setup, setup.servers.front());
  const auto& services = setup.options_as<wire::Options>().service();
  for (int i = 0; i < services.size(); ++i) {
    if (programs::stop_signal_named(services[i].stop_signal())) continue;
    rules.object(fmt::format("options.service[{}].stop_signal", i),
                 fmt::format("'{}' is no signal, such as SIGINT or 2", services[i].stop_signal()));
  }
  bool has_leader = false;
  for (int i = 0; i < data.role_size(); ++i) {
    if (data.role(i).leader().empty()) continue;
    const std::string field = fmt::format("role[{}].leader", i);
    rules.command(field, data.role(i).leader());
    if (data.role(i).client()) rules.object(field, "only servers lead");
    if (std::exchange(has_leader, true)) rules.object(field, "only one role may have a leader");
  }
  for (int i = 0; i < data.faults().dose_size(); ++i) {
    if (const std::string& command = data.faults().dose(i).command(); !command.empty())
      rules.command(fmt::format("faults.dose[{}].command", i), command);
  }
  if (data.faults().during_setup() && !data.test_template().empty())
    rules.object("faults.during_setup", "a test template is set up without faults");
  return rules.first;
}

}  // namespace seedbed::servers
