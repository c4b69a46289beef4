#include "sim/os/supervisor/data/host_copy.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <utility>

#include "sim/core/host/shortage.h"
#include "sim/os/process/child.h"
#include "sim/os/supervisor/trace/vdso.h"

namespace seedbed::guest {
namespace {

constexpr uint64_t kCopyChunkBytes = 64 * kPageBytes;

}  // namespace

HostCopy::HostCopy(std::string path) : HostCopy(std::move(path), O_RDWR) {}

HostCopy HostCopy::for_reading(std::string path) { return {std::move(path), O_RDONLY}; }

HostCopy::HostCopy(std::string path, int access)
    : path_(std::move(path)), descriptor_(open(path_.c_str(), access | O_CREAT | O_CLOEXEC, 0600)) {
  require(descriptor_ >= 0);
}

HostCopy::~HostCopy() { close(descriptor_); }

void HostCopy::require(bool succeeded) const {
  if (succeeded) return;
  const int error = note_host_error(errno);
  throw ChildFailure(fmt::format("lost a file, because Seedbed cannot use its copy {} ({}),", path_,
                                 std::strerror(error)));
}

void HostCopy::fill(const Content& content) {
  resize(content.size());
  const Content::Sectors& sectors = content.sectors();
  for (auto first = sectors.begin(); first != sectors.end();) {
    const uint64_t offset = first->first * kSectorBytes;
    write(offset, content.read(offset, kCopyChunkBytes));
    first = sectors.lower_bound(first->first + kCopyChunkBytes / kSectorBytes);
  }
}

void HostCopy::write(uint64_t offset, std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t written =
        pwrite(descriptor_, bytes.data(), bytes.size(), static_cast<off_t>(offset));
    if (written < 0 && errno == EINTR) continue;
    require(written > 0);
    bytes.remove_prefix(written);
    offset += written;
  }
}

void HostCopy::resize(uint64_t size) {
  require(ftruncate(descriptor_, static_cast<off_t>(size)) == 0);
}

void HostCopy::zero(uint64_t offset, uint64_t size) {
  require(fallocate(descriptor_, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE,
                    static_cast<off_t>(offset), static_cast<off_t>(size)) == 0);
}

std::string HostCopy::read(uint64_t offset, uint64_t size) const {
  std::string bytes(size, '\0');
  require(pread(descriptor_, bytes.data(), size, static_cast<off_t>(offset)) >= 0);
  return bytes;
}

Content HostCopy::load() const {
  const off_t size = lseek(descriptor_, 0, SEEK_END);
  require(size >= 0);
  Content content;
  content.resize(size);
  for (const Difference& page : differences_from(content)) content.write(page.offset, page.bytes);
  return content;
}

std::vector<HostCopy::Difference> HostCopy::differences_from(const Content& content) const {
  std::vector<Difference> differences;
  for (uint64_t offset = 0; offset < content.size(); offset += kCopyChunkBytes) {
    // No program has stored to a hole, so the result does not depend on which the host reports.
    const off_t data = lseek(descriptor_, static_cast<off_t>(offset), SEEK_DATA);
    if (data < 0 && errno == ENXIO) break;
    if (data > 0) offset = data / kPageBytes * kPageBytes;
    const std::string known = content.read(offset, kCopyChunkBytes);
    const std::string found = read(offset, known.size());
    for (size_t page = 0; page < known.size(); page += kPageBytes) {
      if (known.compare(page, kPageBytes, found, page, kPageBytes) != 0)
        differences.push_back({offset + page, found.substr(page, kPageBytes)});
    }
  }
  return differences;
}

}  // namespace seedbed::guest
