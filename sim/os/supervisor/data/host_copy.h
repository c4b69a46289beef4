// HostCopy: a file of the host that has the same bytes as a Content. The kernel needs one to map or
// execute a file of the data directory. All functions throw ChildFailure if the host's file system
// fails, and need an open ChildDoor.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/os/supervisor/data/content.h"

namespace seedbed::guest {

class HostCopy {
 public:
  struct Difference {
    uint64_t offset = 0;
    std::string bytes;  // of the copy
  };

  // Opens the file at `path`, and creates it if necessary.
  explicit HostCopy(std::string path);
  // The same, for the const functions alone. Linux neither executes a file that is open for
  // writing, nor opens a running program for writing.
  static HostCopy for_reading(std::string path);
  ~HostCopy();
  HostCopy(const HostCopy&) = delete;
  HostCopy& operator=(const HostCopy&) = delete;

  // Fills a file that is empty. Sectors of zeros become holes.
  void fill(const Content& content);
  void write(uint64_t offset, std::string_view bytes);
  void resize(uint64_t size);
  void zero(uint64_t offset, uint64_t size);
  // The range must lie within the file.
  std::string read(uint64_t offset, uint64_t size) const;
  // The whole file.
  Content load() const;
  // The pages in which the copy differs from `content`, which has the same size.
  std::vector<Difference> differences_from(const Content& content) const;

 private:
  HostCopy(std::string path, int access);
  void require(bool succeeded) const;

  std::string path_;
  int descriptor_;
};

}  // namespace seedbed::guest
