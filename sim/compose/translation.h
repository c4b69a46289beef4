// Translates a project to the fields of a `servers` scenario, as docs/reference/compose.md says.
#pragma once

#include <filesystem>
#include <functional>
#include <span>
#include <string>
#include <vector>

#include "sim/compose/project.h"

namespace seedbed::compose_file {

// Assignments that will be applied to the scenario, and that no default may contradict:
// "limits.progress_ms=5000".
using Settings = std::span<const std::string>;

struct ImageChoice {
  bool prefers_images = false;  // as `images: true` does
  // True if Docker or Podman answers. It is called only if that matters. Empty: none does.
  std::function<bool()> has_engine = nullptr;
};

// The scenario's paths count from `folder`. Throws ConfigError.
Tree translate(const Project& project, const std::filesystem::path& folder, Warnings& warnings,
               Settings settings = {}, const ImageChoice& images = {});

}  // namespace seedbed::compose_file
