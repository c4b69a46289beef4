// What Docker would know about the containers of a service: their names and health checks.
#pragma once

#include <cstdint>

#include "sim/programs/compose/project.h"
#include "sim/programs/compose/role_draft.h"
#include "sim/programs/compose/tree.h"

namespace seedbed::compose_file {

// The fields of options.service.container. `project` may be null. Throws ConfigError.
Tree container_options(const RoleDraft& role, const Project* project, Warnings& warnings);

// The time that its health check gives the service to start. Throws ConfigError.
int64_t start_period_ms(const Service& service);

// True if the service has an image or a build, and does not ask for a program of the host.
bool could_use_image(const Service& service);

}  // namespace seedbed::compose_file
