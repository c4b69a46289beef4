#include "sim/os/supervisor/code/binary.h"

#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <list>

#include "sim/core/arena/arena.h"
#include "sim/core/check.h"
#include "sim/os/supervisor/code/large_stack.h"

namespace seedbed::guest::code {
namespace {

constexpr size_t kMaxCachedBinaries = 256;

// A cached file stays mapped, so no other file can get its inode.
struct FileVersion {
  dev_t device = 0;
  ino_t inode = 0;
  off_t size = 0;
  std::chrono::nanoseconds changed{};

  bool operator==(const FileVersion&) const = default;
};

FileVersion version_of(const std::string& path) {
  struct stat status {};
  if (TEMP_FAILURE_RETRY(::stat(path.c_str(), &status)) != 0) return {};
  return {.device = status.st_dev,
          .inode = status.st_ino,
          .size = status.st_size,
          .changed = std::chrono::seconds(status.st_ctim.tv_sec) +
                     std::chrono::nanoseconds(status.st_ctim.tv_nsec)};
}

// True if the file could still be written without getting a new time stamp.
bool is_within_clock_tick(const FileVersion& version) {
  using namespace std::chrono_literals;
  const auto tick = version.changed % 1s == 0s ? 2000ms : 20ms;
  return std::chrono::abs(std::chrono::system_clock::now().time_since_epoch() - version.changed) <
         tick;
}

struct CachedBinary {
  std::string path;
  FileVersion version;
  std::shared_ptr<Binary> binary;
};

std::shared_ptr<Binary> binary_at(const std::string& path) {
  static std::list<CachedBinary> cache;  // the most recently used comes first
  const FileVersion version = version_of(path);
  for (auto entry = cache.begin(); entry != cache.end(); ++entry) {
    if (entry->version != version) continue;
    cache.splice(cache.begin(), cache, entry);
    return entry->binary;
  }
  // The mappings of deleted files would keep their space on the disk.
  cache.remove_if(
      [](const CachedBinary& entry) { return version_of(entry.path) != entry.version; });
  const bool may_cache = !is_within_clock_tick(version);
  auto binary = std::make_shared<Binary>(path);
  if (may_cache && binary->file.handle() != nullptr) cache.push_front({path, version, binary});
  if (cache.size() > kMaxCachedBinaries) cache.pop_back();
  CHECK(cache.size() <= kMaxCachedBinaries);
  return binary;
}

}  // namespace

void with_binary(const std::string& path, const std::function<void(Binary&)>& use) {
  const RunArena::Outside outside;
  call_on_large_stack([&] { use(*binary_at(path)); });
}

}  // namespace seedbed::guest::code
