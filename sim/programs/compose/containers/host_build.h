// The Dockerfile of a service whose program is the host's. Nothing is built, so a step applies only
// if the build context is enough for it.
#pragma once

#include "sim/programs/compose/role_draft.h"

namespace seedbed::compose_file {

// Gives `role` the files, the variables, the folder, the entry point, the health check and the stop
// signal of its Dockerfile, unless the service has its own. Notes the steps that it ignores, and
// whether the host lacks the program. The service need not have a Dockerfile. Throws ConfigError.
void apply_dockerfile(RoleDraft& role);

}  // namespace seedbed::compose_file
