// Translates a project to the fields of a `servers` scenario, as docs/reference/compose.md says.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "sim/compose/project.h"

namespace seedbed::compose_file {

// The scenario's paths count from `folder`. Throws ConfigError.
Tree translate(const Project& project, const std::filesystem::path& folder, Warnings& warnings);

// The names of the faults that translate() adds, because the project names none.
std::vector<std::string> default_faults_of(const Project& project);

}  // namespace seedbed::compose_file
