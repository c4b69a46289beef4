// The keys `requests`, `accept` and `once` of x-seedbed, and the ports by which requests find a
// service.
// See docs/reference/request_files.md.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/programs/compose/project.h"
#include "sim/programs/plan/service_ports.h"

namespace seedbed::compose_file {

// The fields of options.examples. Nothing if `extension` has no `requests`. Throws ConfigError.
std::optional<Tree> example_fields(const Tree& extension,
                                   const std::vector<std::string>& outside_roles);

// The TCP ports of each service. Entries that are not understood are skipped.
std::vector<examples::ServicePorts> ports_of_services(const std::vector<Service>& services);

}  // namespace seedbed::compose_file
