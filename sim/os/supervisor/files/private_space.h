// PrivateSpace: bounds what the private files of one node take on the host.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

namespace seedbed::guest {

struct Inode;

class PrivateSpace {
 public:
  void set_limit(uint64_t bytes) { limit_ = bytes; }

  // The file counts until it has neither a name nor a descriptor. Both functions throw ChildFailure
  // past the limit.
  void add_file(const std::shared_ptr<Inode>& file);
  // Call it before a write of `bytes` to any file. A write may overwrite existing data, so the
  // sum is an upper bound, and the files' real sizes decide whether the limit is exceeded.
  void take(uint64_t bytes);

 private:
  uint64_t measure();

  uint64_t limit_ = uint64_t{1} << 30;
  uint64_t measured_ = 0;
  uint64_t taken_since_ = 0;
  std::vector<std::weak_ptr<Inode>> files_;
};

}  // namespace seedbed::guest
