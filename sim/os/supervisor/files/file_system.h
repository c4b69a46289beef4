// FileSystem: what differs between the host's files, private files, the simulated disk and /proc.
//
//   Location file = locate_existing(call, AT_FDCWD, call[0], Follow::kYes);
//   return file_system_for_change(call, file).remove(call, file, [] { return 0; });
//
// The handlers in calls/ do what Linux does for every file system: they resolve paths, check
// arguments and permissions, and keep offsets, locks and times.
//
// A function that returns an Outcome may block the thread, and the handler must return its result.
// After a success, `finish` gives the result of the call. The handler may run again from its start
// (disk_work.h), so it must leave its own changes to `finish`. Every function may throw CallError.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "sim/os/supervisor/call.h"

namespace seedbed::guest {

inline constexpr uint64_t kMaxFileBytes = uint64_t{1} << 44;  // as in ext4

using Finish = std::function<int64_t()>;

struct ByteRange {
  uint64_t offset = 0;
  uint64_t size = 0;
};

enum class SyncKind {
  kNone,
  kData,        // fdatasync(2), O_DSYNC
  kFile,        // fsync(2), O_SYNC
  kFileSystem,  // syncfs(2)
};

struct FileWrite {
  uint64_t offset = 0;
  std::string bytes;     // not empty
  bool appends = false;  // `offset` is the file's size
  SyncKind sync = SyncKind::kNone;
  bool is_at_once = false;  // it never blocks, so it only reaches the page cache and is not synced
};
using FinishWrite = std::function<int64_t(int64_t written)>;

// A file system's part of an open file. A directory's handle is only synced.
class FileHandle {
 public:
  virtual ~FileHandle() = default;

  virtual uint64_t size() const { return 0; }
  // If a range is not in the page cache, load() must come before read() and path_to_map(). It
  // restarts the call.
  virtual bool is_cached(ByteRange /*range*/) const { return true; }
  virtual Outcome load(const Call& /*call*/, ByteRange /*range*/) { return kRestartCall; }
  // Returns fewer bytes only at the end of the file.
  virtual std::string read(const Call& /*call*/, ByteRange /*range*/) { return {}; }

  virtual Outcome write(const Call& /*call*/, FileWrite&& /*write*/,
                        const FinishWrite& /*finish*/) {
    return -EINVAL;
  }
  virtual Outcome resize(const Call& /*call*/, uint64_t /*size*/, const Finish& finish) {
    return finish();
  }
  // `mode` is a valid one of fallocate(2).
  virtual Outcome allocate(const Call& /*call*/, int /*mode*/, ByteRange /*range*/,
                           const Finish& /*finish*/) {
    return -EOPNOTSUPP;
  }
  virtual Outcome sync(const Call& /*call*/, SyncKind /*kind*/) { return 0; }

  // A path of the host by which the kernel can map or execute the file, while this handle exists.
  // `is_writable`: the program may change the file through the mapping.
  virtual std::string path_to_map(const Call& /*call*/, bool /*is_writable*/) {
    throw CallError{ENODEV};
  }
  // F_ADD_SEALS and F_GET_SEALS of fcntl(2).
  virtual int64_t control_seals(int /*command*/, int /*seals*/) { return -EINVAL; }
};

// What stat(2) needs beside a Location and its Attributes.
struct StoredFile {
  uint64_t size = 0;
  uint64_t allocated_bytes = 0;
  dev_t device_number = 0;  // of a device file
};

struct FileSystemStatus {
  int64_t type = 0xef53;  // ext4
  uint64_t total_bytes = uint64_t{64} << 30;
  uint64_t free_bytes = uint64_t{56} << 30;
};

struct NewFile {
  mode_t mode = 0;  // with the type
  Attributes attributes;
};

class FileSystem {
 public:
  virtual ~FileSystem() = default;

  virtual FileSystemStatus status(const Call& /*call*/) const { return {}; }
  virtual StoredFile measure(const Call& call, const Location& file) const = 0;
  virtual Attributes attributes(const Location& file) const;
  // `file` is a regular file or a directory, and `flags` are those of open(2).
  virtual std::shared_ptr<FileHandle> open(const Call& call, const Location& file,
                                           int flags) const = 0;

  // These need the file system that file_system_for_change() returns.
  virtual void set_attributes(const Call& call, const Location& file, mode_t mode,
                              const Attributes& attributes) const;
  virtual Outcome create(const Call& call, const Location& absent, const NewFile& file,
                         const Finish& finish) const = 0;
  // For O_TMPFILE.
  virtual std::shared_ptr<Inode> create_unnamed(const Call& /*call*/,
                                                const NewFile& /*file*/) const {
    throw CallError{EOPNOTSUPP};
  }
  virtual Outcome link(const Call& call, const Location& file, const Location& absent,
                       const Finish& finish) const = 0;
  virtual Outcome remove(const Call& call, const Location& file, const Finish& finish) const = 0;
  virtual Outcome rename(const Call& call, const Location& from, const Location& to,
                         const Finish& finish) const = 0;
};

const FileSystem& host_files();
const FileSystem& private_files();
const FileSystem& disk_files();
const FileSystem& proc_files();

// The file system that has `file` now.
const FileSystem& file_system_of(const Location& file);
// The file system that takes the changes to `location`, which may be absent.
const FileSystem& file_system_over(const Call& call, const Location& location);

// The same, but first copies a file of the host there, and updates `location`.
enum class Copy {
  kWhole,
  kWithoutContent,  // the file is about to be emptied or removed
};
const FileSystem& file_system_for_change(const Call& call, Location& location,
                                         Copy copy = Copy::kWhole);

}  // namespace seedbed::guest
