// The folder in which images are kept. Its entries appear at once and never change, so that any
// number of processes may use it without locks.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>

namespace seedbed::container {

// A new folder in the cache, which is removed with this object. Throws ConfigError.
class UnfinishedFolder {
 public:
  UnfinishedFolder();
  ~UnfinishedFolder();
  UnfinishedFolder(const UnfinishedFolder&) = delete;
  UnfinishedFolder& operator=(const UnfinishedFolder&) = delete;

  const std::string& path() const { return path_; }

 private:
  std::string path_;
};

// The canonical path of the cache's folder `name`. If that is absent, `fill` gets an empty folder,
// which takes the name unless `fill` throws. A folder that `is_intact` rejects counts as absent.
std::filesystem::path cached_folder(
    const std::string& name, const std::function<void(const std::filesystem::path&)>& fill,
    const std::function<bool(const std::filesystem::path&)>& is_intact = {});

// False if a file of the cache is gone, or no longer has its `size`.
bool is_as_cached(const std::filesystem::path& file, uintmax_t size);

// Throws HostExhausted if the errno `error` of an access to the cache shows a shortage.
void require_room_for_cache(int error);

}  // namespace seedbed::container
