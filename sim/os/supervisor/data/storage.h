// Storage: the file system under a node's data directory, as the supervisor sees it. The supervisor
// reads the page cache directly. Each change is a FileOperation, which the disk performs or
// refuses.
#pragma once

#include <sys/stat.h>

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>

#include "sim/os/supervisor/data/content.h"
#include "sim/os/supervisor/data/file_system_type.h"
#include "sim/os/supervisor/data/range_set.h"
#include "sim/os/supervisor/file_attributes.h"

namespace seedbed::guest {

inline constexpr const char* kDataDirectory = "/data";
// The unit in which space is allocated, and in which a part of a file is synced.
inline constexpr uint64_t kDiskBlockBytes = 4096;

// How many failed syncs of its file an open file knows of. Linux tells each open file once.
using SeenSyncErrors = std::shared_ptr<uint64_t>;

// A file of any type, as the page cache has it.
struct CachedFile {
  uint64_t number = 0;  // of the inode
  mode_t mode = 0;      // with the type
  Attributes attributes;
  std::string target;  // of a symbolic link
  Content content;
  RangeSet blocks;  // that are allocated
  RangeSet unread;  // the bytes that the cache lost with the power: a kRead must come first
  int open_files = 0;
  uint64_t sync_errors = 0;
  SeenSyncErrors seen_by_mapping;  // of the open file that last mapped it for writing
  bool shows_host = false;         // an adopted directory: the host's entries lie under its own
};

// All files of a data directory, by absolute path. Hard links have the same number.
using DataImage = std::map<std::string, CachedFile>;

struct FileOperation {
  enum class Kind {
    kCreate,    // gives the new `file` the name `to`
    kLink,      // gives `file` the further name `to`
    kRemove,    // removes the name `from` of `file`
    kRename,    // moves `file` from `from` to `to`, which it replaces
    kWrite,     // writes `bytes` at `offset`, or as many as fit
    kResize,    // sets the file's size to `size`
    kReserve,   // reserves space for `size` bytes at `offset`
    kAllocate,  // the same, and extends a shorter file over them
    kZero,      // zeroes `size` bytes at `offset`, without extending the file
    kPunch,     // the same, and frees their whole blocks
    kRead,      // brings the content into the page cache
    kSync,      // of a regular file or a directory; with a `size`, only of those bytes
    kSyncAll,   // syncfs(2) on `file`; without one it is sync(2), which cannot fail
  };

  Kind kind = Kind::kSyncAll;
  std::shared_ptr<CachedFile> file;
  std::string from;
  std::string to;
  uint64_t offset = 0;
  uint64_t size = 0;
  std::string bytes;
  std::shared_ptr<uint64_t> written;  // a kWrite leaves its count here
  bool is_data_only = false;          // a kSync as by fdatasync(2)
  SeenSyncErrors seen_errors;         // of a kSync; may be null

  bool is_sync() const { return kind == Kind::kSync || kind == Kind::kSyncAll; }
};

class Storage {
 public:
  struct Space {
    uint64_t total_bytes = 0;
    uint64_t free_bytes = 0;
  };

  virtual ~Storage() = default;

  // Everything that has a name, by absolute path. It includes the data directory.
  virtual std::map<std::string, std::shared_ptr<CachedFile>> cached_files() const = 0;
  // A file that has no name until a kCreate succeeds.
  virtual std::shared_ptr<CachedFile> new_file() = 0;
  // Adds a file as if it had been at `path` and durable since the run began. Takes no time.
  virtual std::shared_ptr<CachedFile> adopt(const std::string& path, const CachedFile& file) = 0;
  // The paths that adopt() has been given, whether or not they still exist.
  virtual const std::set<std::string>& adopted_paths() const = 0;
  // The program has stored `bytes` through a mapping. That takes no time. Returns false, and
  // changes nothing, if they exceed the capacity.
  virtual bool store(const std::shared_ptr<CachedFile>& file, uint64_t offset,
                     std::string_view bytes) = 0;
  virtual Space space() const = 0;
  virtual uint64_t capacity_bytes() const = 0;
  virtual FileSystemType type() const = 0;
};

}  // namespace seedbed::guest
