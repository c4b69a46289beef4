#include "sim/os/supervisor/data/saved_files.h"

#include <sys/stat.h>
#include <unistd.h>

#include <cstdio>
#include <utility>
#include <vector>

#include "sim/os/supervisor/data/host_copy.h"

namespace seedbed::guest {
namespace {

// With this name, /proc/PID/maps shows the file exactly as if it had been unlinked.
std::string name_when_removed(const std::string& path) { return path + " (deleted)"; }

std::vector<std::filesystem::directory_entry> entries_below(const std::filesystem::path& folder) {
  return {std::filesystem::recursive_directory_iterator(folder),
          std::filesystem::recursive_directory_iterator()};
}

}  // namespace

SavedFiles::SavedFiles(std::filesystem::path folder) : folder_(std::move(folder)) {
  active_ = this;
}

SavedFiles::~SavedFiles() { active_ = nullptr; }

void SavedFiles::remove(const std::string& path) {
  if (active_ != nullptr && active_->contents_.contains(path)) {
    std::rename(path.c_str(), name_when_removed(path).c_str());
  } else {
    unlink(path.c_str());
  }
}

size_t SavedFiles::bytes_on_host() const {
  size_t bytes = 0;
  for (const auto& entry : entries_below(folder_)) {
    if (struct stat status{}; stat(entry.path().c_str(), &status) == 0)
      bytes += static_cast<size_t>(status.st_blocks) * S_BLKSIZE;
  }
  return bytes;
}

// A file that an earlier level has saved still exists, perhaps under name_when_removed(). So each
// level saves it again under its present name, and none unlinks it.
void SavedFiles::save() {
  subfolders_.clear();
  contents_.clear();
  for (const auto& entry : entries_below(folder_)) {
    if (entry.is_directory()) {
      subfolders_.insert(entry.path());
    } else {
      // Opening for writing refuses a running program now, which restore() could not write.
      contents_[entry.path()] = HostCopy(entry.path()).load();
    }
  }
}

void SavedFiles::restore() const {
  for (const auto& [path, content] : contents_) {
    if (!std::filesystem::exists(path)) std::filesystem::rename(name_when_removed(path), path);
    HostCopy file(path);
    // Unlike a truncation, a hole leaves the changed pages of private mappings alone.
    if (content.size() > 0) file.zero(0, content.size());
    file.fill(content);
  }
  for (const auto& entry : entries_below(folder_)) {
    const std::string& path = entry.path().native();
    if (!contents_.contains(path) && !subfolders_.contains(path)) std::filesystem::remove_all(path);
  }
}

}  // namespace seedbed::guest
