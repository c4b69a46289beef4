// Translates a project to the fields of a `servers` scenario, as docs/reference/compose.md says.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "sim/programs/compose/project.h"
#include "sim/programs/plan/service_ports.h"

namespace seedbed::compose_file {

struct ImageChoice {
  bool prefers_images = false;  // as `images: true` does
  // True if Docker or Podman answers. It is called only if that matters. Empty: none does.
  std::function<bool()> has_engine = nullptr;
};

// The fields have no defaults. The loader chooses those, with the help of the other members.
struct Translation {
  Tree fields;
  int64_t start_periods_ms = 0;            // the sum over all health checks
  std::vector<std::string> outside_hosts;  // the roles of their stand-ins
  bool has_only_tests = false;             // the project has `tests`, and no `clients`
  std::vector<examples::ServicePorts> ports = {};
};

// The scenario's paths count from `folder`. Throws ConfigError.
Translation translate(const Project& project, const std::filesystem::path& folder,
                      Warnings& warnings, const ImageChoice& images = {});

}  // namespace seedbed::compose_file
