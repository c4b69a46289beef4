// Gets an image by its name, or builds it, with the tools that the user has.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>

#include "sim/image/image.h"

namespace seedbed::container {

inline constexpr std::string_view kFetchedPrefix = "docker://";

// The archive of the image `name` in the cache. Unless it is there, blocks until Docker, Podman or
// skopeo has written it.
std::filesystem::path fetched_archive(const std::string& name);

// Blocks while Docker or Podman builds the image, and returns its archive in the cache. Only the
// engine knows whether the sources have changed, so each call asks it. The context is absolute.
std::filesystem::path built_archive(const BuildRecipe& recipe);

}  // namespace seedbed::container
