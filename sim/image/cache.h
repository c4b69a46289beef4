// The folder in which images are kept. Its entries appear at once and never change, so that any
// number of processes may use it without locks.
#pragma once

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
// which takes the name unless `fill` throws.
std::filesystem::path cached_folder(const std::string& name,
                                    const std::function<void(const std::filesystem::path&)>& fill);

// Throws HostExhausted if the errno `error` of an access to the cache shows a shortage.
void require_room_for_cache(int error);

}  // namespace seedbed::container
