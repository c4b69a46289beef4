// Finds what a program has changed in a private overlay or copy of a folder, and applies such
// changes to another folder. No function follows a symbolic link. Sockets, pipes and devices are
// left out. All throw std::filesystem::filesystem_error.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <vector>

namespace seedbed {

enum class FileChange : uint8_t { kWritten, kRemoved };
// By relative path, so a folder comes before its entries. A folder counts only if it is new.
using FileChanges = std::map<std::filesystem::path, FileChange>;

struct ChangedFolder {
  std::filesystem::path original;
  std::filesystem::path written;  // has the files that count as written
};

// `folder.written` is the upper folder of an overlay.
FileChanges changes_in_overlay(const ChangedFolder& folder);

// A copy of a folder, at its whole path below a new root. Each other entry of the folders above it
// is a link to the real one, so that paths such as ../library lead where they did.
class FolderCopy {
 public:
  // Blocks. The entries of `linked` become links too. Files that cannot be read are left out.
  FolderCopy(std::filesystem::path original, const std::filesystem::path& root,
             std::vector<std::filesystem::path> linked);

  // `copy` is where the copy of the folder is now.
  FileChanges changes_in(const std::filesystem::path& copy) const;

 private:
  struct Version {
    uint64_t inode = 0;
    int64_t bytes = 0;
    int64_t modified_ns = 0;
    uint32_t mode = 0;

    bool operator==(const Version&) const = default;
  };
  static Version version_of(const std::filesystem::path& path);

  std::filesystem::path original_;
  std::map<std::filesystem::path, Version> versions_;  // of the copied entries
};

// Makes `target` equal to the entry `source`, whose folder it must have. A folder stays empty.
void place_entry(const std::filesystem::path& source, const std::filesystem::path& target);

}  // namespace seedbed
