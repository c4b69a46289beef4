// The services whose rows belong to the outcome of example requests: those that run PostgreSQL,
// MariaDB, MySQL, Redis or Valkey.
#pragma once

#include <vector>

#include "sim/programs/compose/project.h"

namespace seedbed::compose_file {

enum class RunsIn { kHost, kImage };

// A command for options.examples.database, which reaches all data of `service` from its own node.
// Empty if the service runs no known database.
Words example_client_of(const Service& service, RunsIn place);

// Fills options.examples.database, except for the roles that it names already. Does nothing if
// `scenario` has no options.examples. Its options.service begins with the `services`, in order.
void add_example_databases(const std::vector<Service>& services, Tree& scenario);

}  // namespace seedbed::compose_file
