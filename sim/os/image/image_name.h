// How a scenario names a container image, or says how to build one.
#pragma once

#include <optional>
#include <string>
#include <vector>

namespace seedbed::container {

// What Docker or Podman needs to build an image.
struct BuildRecipe {
  std::string context;                 // a folder
  std::string dockerfile;              // from the context; may be empty
  std::string target;                  // may be empty
  std::vector<std::string> arguments;  // "NAME=VALUE" or "NAME"

  auto operator<=>(const BuildRecipe&) const = default;
};

struct ImageName {
  std::string name;                       // a path, or "docker://NAME"
  std::string directory;                  // from which a path counts
  std::optional<BuildRecipe> build = {};  // replaces `name`
};

}  // namespace seedbed::container
