// Translates one service to a role, and to the options that go with it.
#pragma once

#include <filesystem>
#include <functional>
#include <string>

#include "sim/programs/compose/project.h"

namespace seedbed::compose_file {

// The name of a service, with what a role's name cannot have replaced.
std::string role_name(const std::string& service);

// Gives each service, and each of its dependencies, the name of a role that no other one has.
void name_roles(std::vector<Service>& services);

struct RoleContext {
  const Project* whole = nullptr;  // null for a service that belongs to no Compose file
  std::filesystem::path project;
  std::filesystem::path scenario;              // from which the paths in the scenario count
  bool prefers_images = false;                 // to the programs of the host
  std::function<bool()> has_engine = nullptr;  // see ImageChoice
};

// Adds to `role` and `options` in `scenario`. Returns the start period of the service's health
// check in milliseconds, which may be that of its Dockerfile. Throws ConfigError.
int64_t add_role(const Service& service, const RoleContext& context, Tree& scenario,
                 Warnings& warnings);

}  // namespace seedbed::compose_file
