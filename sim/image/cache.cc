#include "sim/image/cache.h"

#include <fmt/format.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>

#include "sim/core/check.h"
#include "sim/core/host/shortage.h"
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

void require_room_for_cache(int error) {
  const Shortage shortage = shortage_behind(error);
  if (shortage == Shortage::kNone) return;
  const char* const why =
      shortage == Shortage::kSpace
          ? "it has no space or quota left (free some, or set XDG_CACHE_HOME to a larger folder)"
          : describe_shortage(shortage);
  throw HostExhausted(
      fmt::format("the cache {} cannot take an image, because {}", image_cache().string(), why),
      shortage);
}

UnfinishedFolder::UnfinishedFolder() : path_(image_cache() / "unfinished-XXXXXX") {
  std::error_code of_parent;
  create_directories(image_cache(), of_parent);
  if (mkdtemp(path_.data()) != nullptr) return;
  const int error = of_parent ? of_parent.value() : errno;
  require_room_for_cache(error);
  throw ConfigError(fmt::format("the cache {} cannot be written ({}): set XDG_CACHE_HOME",
                                image_cache().string(), std::strerror(error)));
}

UnfinishedFolder::~UnfinishedFolder() {
  std::error_code ignored;
  fs::remove_all(path_, ignored);
}

fs::path cached_folder(const std::string& name, const std::function<void(const fs::path&)>& fill,
                       const std::function<bool(const fs::path&)>& is_intact) {
  const fs::path cache = image_cache();
  std::error_code error;
  if (is_intact && is_directory(cache / name, error) && !is_intact(cache / name)) {
    const UnfinishedFolder discarded;
    fs::rename(cache / name, discarded.path(), error);  // fails if another process was faster
  }
  if (!is_directory(cache / name, error)) {
    const UnfinishedFolder folder;
    fill(folder.path());
    fs::rename(folder.path(), cache / name, error);  // fails if another process was faster
    require_room_for_cache(error.value());
  }
  fs::path folder = canonical(cache / name, error);
  if (error) throw ConfigError(fmt::format("{}: {}", (cache / name).string(), error.message()));
  return folder;
}

bool is_as_cached(const fs::path& file, uintmax_t size) {
  std::error_code ignored;
  return file_size(file, ignored) == size;
}

}  // namespace seedbed::container
