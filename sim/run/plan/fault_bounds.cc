#include "sim/run/plan/fault_bounds.h"

#include <chrono>
#include <utility>

#include "sim/run/defaults.h"
#include "sim/run/simulation.h"

namespace seedbed {

Tolerance with_bounds(Tolerance promised, const run::Bounds& bounds) {
  Tolerance tolerance = std::move(promised);
  if (bounds.has_servers_down()) {
    tolerance.servers_down = static_cast<uint32_t>(bounds.servers_down());
    tolerance.servers_lost.reset();
    for (ServerBudget& budget : tolerance.budgets) budget.servers_down = tolerance.servers_down;
  }
  if (bounds.has_disks_lost()) {
    tolerance.disks_lost = static_cast<uint32_t>(bounds.disks_lost());
    for (ServerBudget& budget : tolerance.budgets) budget.disks_lost = tolerance.disks_lost;
  }
  if (bounds.has_goes_back()) tolerance.goes_back = bounds.goes_back();
  if (bounds.has_power_loss()) tolerance.survives_power_loss = bounds.power_loss();
  if (bounds.has_clock_drift_ppm()) tolerance.clock_drift_ppm = bounds.clock_drift_ppm();
  if (bounds.has_clock_error_ms())
    tolerance.clock_error = std::chrono::milliseconds(bounds.clock_error_ms());
  return tolerance;
}

Topology topology_of(const Scenario& scenario, const Setup& setup) {
  Topology topology{.servers = setup.servers,
                    .clients = setup.clients,
                    .zones = static_cast<uint32_t>(VALUE_OR_DEFAULT(scenario.data, zones))};
  if (!scenario.data.role().empty()) topology.roles = node_parts(scenario);
  return topology;
}

}  // namespace seedbed
