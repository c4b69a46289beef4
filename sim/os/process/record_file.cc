#include "sim/os/process/record_file.h"

#include <fmt/format.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <system_error>

namespace seedbed {

bool is_ignored_line(std::string_view line) {
  return line.find_first_not_of(" \t\r") == std::string_view::npos ||
         line.starts_with("Assertion output will be sent to: ");
}

RecordFile::RecordFile() : descriptor_(memfd_create("records", MFD_CLOEXEC)) {
  if (descriptor_ < 0) throw std::system_error(errno, std::generic_category(), "memfd_create");
}

RecordFile::~RecordFile() { close(descriptor_); }

std::string RecordFile::path() const {
  return fmt::format("/proc/{}/fd/{}", getpid(), descriptor_);
}

// Older SDKs write at an offset of their own instead of appending. After the file has been emptied,
// their next record therefore follows a hole, which reads as zero bytes.
std::string RecordFile::take(size_t max_bytes) const {
  const off_t begin = lseek(descriptor_, 0, SEEK_DATA);
  if (begin < 0) return "";
  const off_t end = lseek(descriptor_, 0, SEEK_END);
  std::string text(std::min(static_cast<size_t>(std::max(end, begin) - begin), max_bytes), '\0');
  if (pread(descriptor_, text.data(), text.size(), begin) < 0 || ftruncate(descriptor_, 0) != 0)
    return "";
  std::erase(text, '\0');
  return text;
}

}  // namespace seedbed
