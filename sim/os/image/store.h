// Brings images into the cache (cache.h), which has these folders for them:
//
//   layer-*   the files of a layer, by its digest (layer.h)
//   image-*   the configuration of an image, by the id that its tool gives it
//   name-*    the id that a name stood for when it was last asked for
//
// All functions block, and throw ConfigError.
#pragma once

#include <filesystem>
#include <string>

#include "sim/os/image/image.h"

namespace seedbed::container {

// `path` is a layout or an archive.
Image image_in_file(const std::filesystem::path& path);
// If no tool can find `name` any more, warns and returns the image that it last stood for.
Image image_with_name(const std::string& name);
Image image_built_by(const BuildRecipe& recipe);

// Calls trim_cache(), and spares the named images that no tool could supply again. Call it once all
// images of a command are loaded, and so locked.
void trim_images();

}  // namespace seedbed::container
