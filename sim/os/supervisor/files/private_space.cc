#include "sim/os/supervisor/files/private_space.h"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>

#include "sim/os/process/child.h"
#include "sim/os/supervisor/file_tree.h"

namespace seedbed::guest {
namespace {

constexpr uint64_t kLeastBytesOfFile = 4096;
// Measuring takes a call for each file, so it waits until this part of the limit has been written.
constexpr uint64_t kMeasuresPerLimit = 16;

}  // namespace

void PrivateSpace::add_file(const std::shared_ptr<Inode>& file) {
  take(kLeastBytesOfFile);
  files_.push_back(file);
}

void PrivateSpace::take(uint64_t bytes) {
  taken_since_ += bytes;
  if (measured_ + taken_since_ <= limit_ || taken_since_ < limit_ / kMeasuresPerLimit) return;
  measured_ = measure();
  taken_since_ = bytes;
  if (measured_ + bytes <= limit_) return;
  throw ChildFailure(
      fmt::format("wrote more than {} MiB of private files (options.supervision.private_files_mib)",
                  limit_ >> 20),
      Cause::kFlood);
}

// The holes of a sparse file take no space.
uint64_t PrivateSpace::measure() {
  std::erase_if(files_, [](const auto& file) { return file.expired(); });
  uint64_t bytes = 0;
  for (const std::weak_ptr<Inode>& file : files_) {
    struct stat status {};
    stat(file.lock()->content.c_str(), &status);
    bytes +=
        std::max<uint64_t>(std::min(status.st_size, status.st_blocks * 512), kLeastBytesOfFile);
  }
  return bytes;
}

}  // namespace seedbed::guest
