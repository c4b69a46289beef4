#include "sim/os/image/image.h"

#include <fmt/format.h>

#include <map>
#include <utility>

#include "sim/core/check.h"
#include "sim/core/host/shortage.h"
#include "sim/os/image/bundle.h"
#include "sim/os/image/fetch.h"
#include "sim/os/image/store.h"
#include "sim/os/process/host/host_view.h"

namespace seedbed::container {
namespace {

// `wanted` with a canonical path, and without its directory.
ImageName resolved_name(ImageName wanted) {
  const std::string directory = std::exchange(wanted.directory, "");
  if (wanted.name.starts_with(kFetchedPrefix)) return wanted;
  std::error_code error;
  wanted.name = canonical(
      std::filesystem::path(".") / directory / (wanted.build ? wanted.build->context : wanted.name),
      error);
  if (error) throw ConfigError(error.message());
  if (wanted.build) wanted.build->context = wanted.name;
  return wanted;
}

Image read_image(const ImageName& resolved) {
  watch_for_shortages();
  if (resolved.build) return image_built_by(*resolved.build);
  if (!resolved.name.starts_with(kFetchedPrefix)) return image_in_file(resolved.name);
  return image_with_name(resolved.name.substr(kFetchedPrefix.size()));
}

}  // namespace

std::shared_ptr<const Image> load_image(const ImageName& wanted) {
  if (const auto* const bundle = dynamic_cast<const Bundle*>(&host_view())) {
    const auto packed = bundle->images.find({wanted.name, wanted.directory});
    if (packed != bundle->images.end()) return packed->second;
    throw ConfigError(fmt::format("the bundle lacks the image {}", wanted.name));
  }
  static std::map<std::pair<std::string, BuildRecipe>, std::shared_ptr<const Image>> loaded;
  try {
    const ImageName resolved = resolved_name(wanted);
    std::shared_ptr<const Image>& image =
        loaded[{resolved.name, resolved.build.value_or(BuildRecipe())}];
    if (image == nullptr) image = std::make_shared<Image>(read_image(resolved));
    return image;
  } catch (const ConfigError& error) {
    throw ConfigError(fmt::format("the image {}: {}", wanted.name, error.what()));
  }
}

}  // namespace seedbed::container
