// SavedFiles: the host's files behind the private and mapped files of one snapshot. They are
// restored in place, because the saved processes have them open and mapped.
//
//   SavedFiles files(folder);   // every FileTree of this process now writes below `folder`
//   files.save();
//   files.restore();            // after each branch
#pragma once

#include <cstddef>
#include <filesystem>
#include <map>
#include <set>
#include <string>

#include "sim/os/supervisor/data/content.h"

namespace seedbed::guest {

class SavedFiles {
 public:
  // At most one may exist in a process. The caller removes `folder`, which is a canonical path.
  explicit SavedFiles(std::filesystem::path folder);
  ~SavedFiles();
  SavedFiles(const SavedFiles&) = delete;
  SavedFiles& operator=(const SavedFiles&) = delete;

  // Null outside the processes of a snapshot.
  static const SavedFiles* active() { return active_; }
  // Like unlink(2), but restore() can bring a saved file back.
  static void remove(const std::string& path);

  const std::filesystem::path& folder() const { return folder_; }
  // These throw std::runtime_error.
  size_t bytes_on_host() const;
  // A branch may call it again. The process that has forked the branch keeps what it has saved.
  void save();
  void restore() const;

 private:
  static inline const SavedFiles* active_ = nullptr;

  std::filesystem::path folder_;
  std::set<std::string> subfolders_;
  std::map<std::string, Content> contents_;  // by path
};

}  // namespace seedbed::guest
