// Databases of the host in an ordinary scenario. Each gets the role that a Compose file would give
// its official image.
//
//   options { service { role: "db" database: "postgres" schema: "schema.sql" } }
#pragma once

#include <filesystem>

#include "sim/programs/compose/tree.h"
#include "sim/run/scenario.h"

namespace seedbed::compose_file {

// Replaces each `database` and `schema` by a role and its options, before `scenario` is validated.
// `folder` has the scenario's file. Throws ConfigError, which names `place`.
void add_host_databases(Scenario& scenario, const std::filesystem::path& folder,
                        const Place& place);

}  // namespace seedbed::compose_file
