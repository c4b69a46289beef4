// Description: what a descriptor refers to; POSIX calls it an open file description. Each kind of
// descriptor is a subclass, next to the system calls that create it.
//
// The kernel holds a placeholder for each descriptor that the supervisor serves. So the kernel
// still numbers descriptors, and closes them at execve.
#pragma once

#include <sys/stat.h>

#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>

namespace seedbed::guest {

struct Location;
struct Thread;

class Description {
 public:
  virtual ~Description() = default;

  // Both return a number of bytes or a negative errno. They never wait, but return -EAGAIN.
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

  // The type for fstat(2), such as S_IFIFO.
  virtual mode_t type() const { return 0; }
  // Null unless the description was opened by a path.
  virtual const Location* location() const { return nullptr; }
  // True if the descriptor is no placeholder: the kernel itself reads and writes the file.
  virtual bool is_host_file() const { return false; }

  int flags = 0;  // of F_GETFL
};

struct Descriptor {
  std::shared_ptr<Description> description;
  bool closes_on_exec = false;
};
using Descriptors = std::map<int, Descriptor>;

}  // namespace seedbed::guest
