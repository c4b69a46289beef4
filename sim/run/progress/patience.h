// How long a system may take after the faults, where its scenario states no bound. The times follow
// the run's own network, disks, clients and options.
//
//   setup.longer_periods = longer_periods_of(scenario);
//   setup.patience = patience_of(scenario, setup);
#pragma once

#include "sim/run/scenario.h"

namespace seedbed {

// True if a client may wait for as long as the clients before it are served.
bool follows_queues(const Scenario& scenario);

// The sum, over all options in milliseconds, of the time by which each exceeds its default.
Duration longer_periods_of(const Scenario& scenario);

// For Setup::patience. `setup` has its clients and its longer periods.
Duration patience_of(const Scenario& scenario, const Setup& setup);

// Writes limits.follow_queues into a scenario that a trace or a reproducer will store.
void record_rule_of_progress(Scenario& resolved);

}  // namespace seedbed
