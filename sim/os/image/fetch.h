// Gets an image by its name, or builds it, with the tools that the user has.
#pragma once

#include <filesystem>
#include <functional>
#include <string>
#include <string_view>

#include "sim/os/image/image.h"

namespace seedbed::container {

inline constexpr std::string_view kFetchedPrefix = "docker://";

inline constexpr const char* kArchiveName = "image.tar";

// True if Docker or Podman is on the PATH, and answers. A process asks once.
bool has_engine();

// An image that a tool can write out.
struct OfferedImage {
  std::string id;  // changes with the image; empty if the tool does not tell it
  // Blocks while it writes kArchiveName into the folder. Throws ConfigError.
  std::function<void(const std::filesystem::path& folder)> save;
};

enum class MayPull { kNo, kYes };

// The image that `name` stands for now, from Docker, Podman or skopeo. Blocks, and throws
// ConfigError.
OfferedImage find_image(const std::string& name, MayPull may_pull);

// Blocks while Docker or Podman builds the image, and throws ConfigError. Only the engine knows
// whether the sources have changed, so each call asks it. The context is absolute.
OfferedImage build_image(const BuildRecipe& recipe);

}  // namespace seedbed::container
