// What Docker would know about the containers of a service: their names and health checks.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/compose/project.h"
#include "sim/compose/role_draft.h"
#include "sim/compose/tree.h"

namespace seedbed::compose_file {

// The fields of options.service.container. `project` may be null. Throws ConfigError.
Tree container_options(const RoleDraft& role, const Project* project);

// The sum of the services' start periods, since one service may wait for another. Throws
// ConfigError.
int64_t start_periods_ms(const std::vector<Service>& services);

}  // namespace seedbed::compose_file
