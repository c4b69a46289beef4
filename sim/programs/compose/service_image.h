// Services that run in their container image.
#pragma once

#include <filesystem>
#include <string>

#include "sim/programs/compose/role_draft.h"

namespace seedbed::compose_file {

// Makes the service run in `image`, a path from the scenario's folder or "docker://NAME", in which
// folder role.directory must be. An empty `image` stands for the service's own build or image.
// Returns the fields that options.service needs for that. Throws ConfigError.
Tree run_in_image(RoleDraft& role, const std::string& image, Warnings& warnings);

}  // namespace seedbed::compose_file
