#include "sim/os/image/cache.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sodium.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <map>

#include "sim/core/check.h"
#include "sim/core/hash.h"
#include "sim/core/host/shortage.h"
#include "sim/os/supervisor/code/user_cache.h"

namespace seedbed::container {
namespace {

namespace fs = std::filesystem;

fs::path image_cache() {
  const fs::path cache = user_cache_folder();
  if (cache.empty()) throw ConfigError("images need a cache: set XDG_CACHE_HOME or HOME");
  return cache / "seedbed/images";
}

constexpr const char* kUnfinishedPrefix = "unfinished-";
constexpr const char* kSizeFile = ".size";

// Each entry has one byte of the file `images.locks`, so one descriptor serves for all. Forks share
// it.
class EntryLocks {
 public:
  explicit EntryLocks(int access) {
    std::error_code ignored;
    create_directories(image_cache(), ignored);
    file_ = open(image_cache().concat(".locks").c_str(), access | O_CREAT | O_CLOEXEC, 0666);
  }
  ~EntryLocks() { close(file_); }
  EntryLocks(const EntryLocks&) = delete;
  EntryLocks& operator=(const EntryLocks&) = delete;

  // A failure does no harm: where nothing can be locked, nothing is removed.
  void share(const std::string& entry) const {
    while (!lock(entry, {.l_type = F_RDLCK}, F_OFD_SETLKW) && errno == EINTR) {
    }
  }
  bool try_to_own(const std::string& entry) const {
    return lock(entry, {.l_type = F_WRLCK}, F_OFD_SETLK);
  }

 private:
  bool lock(const std::string& entry, struct flock range, int command) const {
    range.l_start = static_cast<off_t>(hash_bytes(entry) >> 2);
    range.l_len = 1;
    return fcntl(file_, command, &range) == 0;
  }

  int file_ = -1;
};

void lock_until_exit(const std::string& entry) {
  static const EntryLocks locks(O_RDONLY);
  locks.share(entry);
}

uint64_t max_cache_bytes() {
  constexpr uint32_t kDefaultMib = 10 << 10;
  const char* const setting = std::getenv("SEEDBED_IMAGE_CACHE_MIB");
  const std::string_view text = setting == nullptr ? "" : setting;
  uint32_t mib = kDefaultMib;
  const auto [end, error] = std::from_chars(text.begin(), text.end(), mib);
  if (!text.empty() && (error != std::errc() || end != text.end()))
    throw ConfigError(fmt::format("SEEDBED_IMAGE_CACHE_MIB={:?} is no number of MiB", text));
  return uint64_t{mib} << 20;
}

// Measures a folder once, and keeps the result in it.
uint64_t bytes_of_entry(const fs::path& folder) {
  uint64_t bytes = 0;
  if (std::ifstream(folder / kSizeFile) >> bytes) return bytes;
  std::error_code error;
  const fs::file_time_type last_use = last_write_time(folder, error);
  for (fs::directory_iterator file(folder, error); !error && file != end(file);
       file.increment(error)) {
    if (struct stat status{}; lstat(file->path().c_str(), &status) == 0)
      bytes += static_cast<uint64_t>(std::max(status.st_size, status.st_blocks * S_BLKSIZE));
  }
  std::ofstream(folder / kSizeFile) << bytes;
  last_write_time(folder, last_use, error);
  return bytes;
}

// The folder loses its name first, so that nobody finds a part of it.
bool remove_unless_locked(const fs::path& folder) {
  const fs::path discarded =
      folder.parent_path() / (kUnfinishedPrefix + std::to_string(hash_bytes(folder.native())));
  std::error_code error;
  {
    const EntryLocks locks(O_RDWR);
    if (!locks.try_to_own(folder.filename())) return false;
    fs::rename(folder, discarded, error);
  }
  std::error_code ignored;
  fs::remove_all(discarded, ignored);
  return !error;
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

UnfinishedFolder::UnfinishedFolder() {
  const std::string name =
      fmt::format("{}{:08x}{:08x}", kUnfinishedPrefix, randombytes_random(), randombytes_random());
  lock_until_exit(name);
  path_ = image_cache() / name;
  std::error_code of_parent;
  create_directories(image_cache(), of_parent);
  if (mkdir(path_.c_str(), S_IRWXU) == 0) return;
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
  lock_until_exit(name);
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
  utimensat(AT_FDCWD, folder.c_str(), nullptr, 0);  // its last use
  return folder;
}

fs::path find_cached_folder(const std::string& name) {
  lock_until_exit(name);
  std::error_code ignored;
  return canonical(image_cache() / name, ignored);
}

std::vector<fs::path> cached_folders(const std::string& prefix) {
  std::vector<fs::path> folders;
  std::error_code error;
  for (fs::directory_iterator entry(image_cache(), error); !error && entry != end(entry);
       entry.increment(error)) {
    if (std::error_code ignored;
        entry->path().filename().native().starts_with(prefix) && entry->is_directory(ignored))
      folders.push_back(entry->path());
  }
  return folders;
}

void trim_cache(const std::function<std::set<std::string>()>& irreplaceable) {
  std::multimap<fs::file_time_type, fs::path> by_last_use;
  uint64_t total = 0;
  for (const fs::path& folder : cached_folders("")) {
    const std::string name = folder.filename();
    if (name.starts_with(kUnfinishedPrefix)) {
      remove_unless_locked(folder);
    } else {
      std::error_code ignored;
      total += bytes_of_entry(folder);
      by_last_use.emplace(last_write_time(folder, ignored), folder);
    }
  }
  const uint64_t limit = max_cache_bytes();
  if (total <= limit) return;
  const std::set<std::string> kept = irreplaceable();
  for (const auto& [last_use, folder] : by_last_use) {
    const uint64_t bytes = std::min(total, bytes_of_entry(folder));
    if (total > limit && !kept.contains(folder.filename()) && remove_unless_locked(folder))
      total -= bytes;
  }
}

bool is_as_cached(const fs::path& file, uintmax_t size) {
  std::error_code ignored;
  return file_size(file, ignored) == size;
}

}  // namespace seedbed::container
