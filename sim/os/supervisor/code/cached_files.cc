#include "sim/os/supervisor/code/cached_files.h"

#include <sys/resource.h>
#include <unistd.h>

#include <cstdlib>
#include <fstream>
#include <functional>
#include <map>

namespace seedbed::guest::code {
namespace {

namespace fs = std::filesystem;

// This also removes the temporary files of writers that were killed.
void remove_oldest_files(const fs::path& folder, const CacheLimits& limits) {
  std::error_code error;
  std::multimap<fs::file_time_type, fs::path, std::greater<>> newest_first;
  for (fs::directory_iterator file(folder, error), end; file != end; file.increment(error))
    newest_first.emplace(file->last_write_time(error), file->path());
  size_t count = 0;
  uint64_t bytes = 0;
  for (const auto& [time, path] : newest_first) {
    const uint64_t size = fs::file_size(path, error);
    if (error) continue;
    bytes += size;
    if (++count > limits.files || bytes > limits.bytes) fs::remove(path, error);
  }
}

}  // namespace

std::string read_cached_file(const fs::path& path, const CacheLimits& limits) {
  std::error_code error;
  const uint64_t size = fs::file_size(path, error);
  if (error || size > limits.bytes) return {};
  std::string content(size, '\0');
  std::ifstream(path, std::ios::binary).read(content.data(), static_cast<std::streamsize>(size));
  return content;
}

void store_cached_file(const fs::path& path, const std::string& content,
                       const CacheLimits& limits) {
  // A write beyond the limit would end this process with SIGXFSZ.
  if (rlimit limit{}; ::getrlimit(RLIMIT_FSIZE, &limit) == 0 && content.size() > limit.rlim_cur)
    return;
  std::error_code error;
  fs::create_directories(path.parent_path(), error);
  std::string temporary = path.native() + ".XXXXXX";
  const int descriptor = ::mkstemp(temporary.data());
  if (descriptor < 0) return;
  const bool is_complete =
      ::write(descriptor, content.data(), content.size()) == std::ssize(content);
  ::close(descriptor);
  if (is_complete) fs::rename(temporary, path, error);
  if (!is_complete || error) fs::remove(temporary, error);
  remove_oldest_files(path.parent_path(), limits);
}

}  // namespace seedbed::guest::code
