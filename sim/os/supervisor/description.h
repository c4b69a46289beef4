// Description: what a descriptor refers to; POSIX calls it an open file description. Each kind of
// descriptor is a subclass. Descriptors exist only in the supervisor, and not in the kernel.
#pragma once

#include <fcntl.h>
#include <sys/stat.h>

#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "sim/os/supervisor/files/file_id.h"

namespace seedbed::guest {

class Stream;
struct HeldLocks;
struct Location;
struct Thread;

class Description {
 public:
  virtual ~Description() = default;

  // Both return a number of bytes or a negative errno. They never wait, but return -EAGAIN. An
  // OpenFile has functions of its own instead, because it may wait for the disk.
  virtual int64_t read(Thread& /*reader*/, size_t /*max_bytes*/, std::string& /*bytes*/) {
    return -EINVAL;
  }
  virtual int64_t write(Thread& /*writer*/, std::string_view /*bytes*/) { return -EINVAL; }
  // As lseek(2).
  virtual int64_t seek(int64_t /*offset*/, int /*whence*/) { return -ESPIPE; }

  // The events of poll(2) that hold now.
  virtual uint32_t events(const Thread& poller) const = 0;
  // Grows whenever the kernel would wake those who poll. Edge-triggered epoll compares it.
  virtual uint64_t wakeups() const { return 0; }
  // For FIONREAD; a negative errno if this kind of descriptor lacks that command.
  virtual int64_t readable_bytes() const { return -ENOTTY; }

  // The type for fstat(2), such as S_IFIFO.
  virtual mode_t type() const { return 0; }
  // Null unless the description was opened by a path. FileTree::current() follows later renames.
  virtual const Location* location() const { return nullptr; }
  // Null unless this is an end of a pipe or FIFO.
  virtual Stream* as_pipe() { return nullptr; }

  bool can_read() const { return (flags & O_ACCMODE) == O_RDONLY || (flags & O_ACCMODE) == O_RDWR; }
  bool can_write() const {
    return (flags & O_ACCMODE) == O_WRONLY || (flags & O_ACCMODE) == O_RDWR;
  }

  int flags = 0;         // of F_GETFL
  FileId id;             // Call::install() numbers a description that has no file
  int signal_owner = 0;  // of F_SETOWN
  // The locks of flock(2) and F_OFD_SETLK, which end with the description.
  std::shared_ptr<HeldLocks> whole_file_lock;
  std::shared_ptr<HeldLocks> record_locks;
};

}  // namespace seedbed::guest
