#include "sim/image/image.h"

#include <fmt/format.h>

#include <map>

#include "sim/child/host/host_view.h"
#include "sim/core/check.h"
#include "sim/core/host/shortage.h"
#include "sim/image/bundle.h"
#include "sim/image/fetch.h"
#include "sim/image/manifest.h"
#include "sim/image/overlay.h"

namespace seedbed::container {
namespace {

Image read_image(const std::filesystem::path& path) {
  watch_for_shortages();
  const Manifest manifest = read_manifest(path);
  auto files = std::make_shared<guest::PackedFiles>(guest::PackedFiles{{"/", {}}});
  Allowance allowance;
  for (const Manifest::Layer& layer : manifest.layers) {
    try {
      const auto open = [&] { return open_member(path, layer.member); };
      apply_layer(entries_of_layer(layer.digest, open, allowance), *files, allowance);
    } catch (const ConfigError& error) {
      throw ConfigError(fmt::format("layer {}: {}", layer.digest, error.what()));
    }
  }
  Image image = manifest.image;
  image.files = std::move(files);
  return image;
}

std::filesystem::path path_of_image(const ImageName& wanted) {
  if (wanted.name.starts_with(kFetchedPrefix))
    return fetched_archive(wanted.name.substr(kFetchedPrefix.size()));
  std::error_code error;
  std::filesystem::path path = canonical(std::filesystem::path(".") / wanted.directory /
                                             (wanted.build ? wanted.build->context : wanted.name),
                                         error);
  if (error) throw ConfigError(error.message());
  if (!wanted.build) return path;
  static std::map<BuildRecipe, std::filesystem::path> built;
  BuildRecipe recipe = *wanted.build;
  recipe.context = path;
  if (!built.contains(recipe)) built.emplace(recipe, built_archive(recipe));
  return built[recipe];
}

}  // namespace

std::shared_ptr<const Image> load_image(const ImageName& wanted) {
  if (const auto* const bundle = dynamic_cast<const Bundle*>(&host_view())) {
    const auto packed = bundle->images.find({wanted.name, wanted.directory});
    if (packed != bundle->images.end()) return packed->second;
    throw ConfigError(fmt::format("the bundle lacks the image {}", wanted.name));
  }
  static std::map<std::string, std::shared_ptr<const Image>> loaded;
  try {
    const std::filesystem::path path = path_of_image(wanted);
    std::shared_ptr<const Image>& image = loaded[path.native()];
    if (image == nullptr) image = std::make_shared<Image>(read_image(path));
    return image;
  } catch (const ConfigError& error) {
    throw ConfigError(fmt::format("the image {}: {}", wanted.name, error.what()));
  }
}

}  // namespace seedbed::container
