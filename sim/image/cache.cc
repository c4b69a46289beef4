#include "sim/image/cache.h"

#include <fmt/format.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>

#include "sim/core/check.h"
#include "sim/guest/code/user_cache.h"

namespace seedbed::container {
namespace {

namespace fs = std::filesystem;

fs::path image_cache() {
  const fs::path cache = user_cache_folder();
  if (cache.empty()) throw ConfigError("images need a cache: set XDG_CACHE_HOME or HOME");
  return cache / "seedbed/images";
}

}  // namespace

UnfinishedFolder::UnfinishedFolder() : path_(image_cache() / "unfinished-XXXXXX") {
  std::error_code ignored;
  create_directories(image_cache(), ignored);
  if (mkdtemp(path_.data()) != nullptr) return;
  throw ConfigError(fmt::format("the cache {} cannot be written ({}): set XDG_CACHE_HOME",
                                image_cache().string(), std::strerror(errno)));
}

UnfinishedFolder::~UnfinishedFolder() {
  std::error_code ignored;
  fs::remove_all(path_, ignored);
}

fs::path cached_folder(const std::string& name, const std::function<void(const fs::path&)>& fill) {
  const fs::path cache = image_cache();
  std::error_code error;
  if (!is_directory(cache / name, error)) {
    const UnfinishedFolder folder;
    fill(folder.path());
    fs::rename(folder.path(), cache / name, error);  // fails if another process was faster
  }
  fs::path folder = canonical(cache / name, error);
  if (error) throw ConfigError(fmt::format("{}: {}", (cache / name).string(), error.message()));
  return folder;
}

}  // namespace seedbed::container
