// The folder in which images are kept. Its entries are folders that appear and vanish at once, so a
// process may be killed at any moment. A process locks each entry that it uses until it ends, and
// no locked entry is removed.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <set>
#include <string>
#include <vector>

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

// The path of the folder `name`, as cached_folder() returns it; empty if the cache lacks it.
std::filesystem::path find_cached_folder(const std::string& name);

// The paths of all folders whose names begin with `prefix`. They are not locked.
std::vector<std::filesystem::path> cached_folders(const std::string& prefix);

// Removes what killed processes have left. Then, while the cache exceeds its size, removes the
// folder that was unused longest. Spares those that are locked, and those that `irreplaceable`
// names.
void trim_cache(const std::function<std::set<std::string>()>& irreplaceable);

// False if a file of the cache is gone, or no longer has its `size`.
bool is_as_cached(const std::filesystem::path& file, uintmax_t size);

// Throws HostExhausted if the errno `error` of an access to the cache shows a shortage.
void require_room_for_cache(int error);

}  // namespace seedbed::container
