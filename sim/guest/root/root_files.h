// RootFiles: what a node sees instead of the host's files if it runs in a container image.
//
//   auto root = std::make_shared<RootFiles>(files_of_image);
//   root->mount("/app", folder_of_shop);
//   tree.set_root(root);
//
// Names, owners and links are in memory, so no path of the image is ever a path of the host.
#pragma once

#include <sys/stat.h>

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace seedbed::guest {

struct Location;

// A file of any type in an image.
struct PackedFile {
  mode_t mode = S_IFDIR | 0755;      // with the type
  std::optional<uint32_t> user = 0;  // as in Attributes
  std::optional<uint32_t> group = 0;
  int64_t modified = 0;  // in seconds since 1970
  // Of a regular file: the host's file with its bytes. Of a symbolic link: its target.
  std::string content = {};

  // Only in a bundle:
  int32_t nanoseconds = 0;                     // of `modified`
  std::optional<uint64_t> withheld_size = {};  // of a regular file whose content was left out
};

// By absolute path. It has "/", and the folder of each entry.
using PackedFiles = std::map<std::string, PackedFile>;

// The absolute form of `path` without symbolic links, "." and "..". The file need not exist.
// Nothing if the links form a loop.
std::optional<std::string> canonical_in(const PackedFiles& files, const std::string& path);

// Adds the types of the entries of the canonical `directory`.
void list_packed(const PackedFiles& files, const std::string& directory,
                 std::map<std::string, mode_t>& listing);

class RootFiles {
 public:
  // Adds the host's /dev, and the folders for virtual files.
  explicit RootFiles(std::shared_ptr<const PackedFiles> image);

  // These take an absolute path, and throw ChildFailure if it cannot be resolved.
  // Makes sure that there is a folder, and returns its canonical path. A new one belongs to the
  // user with which the node starts.
  std::string add_folder(const std::string& path);
  // Shows the host's `source`, a canonical path, at `target`.
  void mount(const std::string& target, const std::string& source);
  // Adds to `disk_folders`. As a volume does, the folder shows the image's files even below a
  // mount. Call it after mount().
  void add_disk_folder(const std::string& path);

  // Both take canonical paths. A file that is neither packed nor has a source is absent. The caller
  // asks the host about a source.
  Location find(std::string path) const;
  // Adds the types of the entries that do not come from the directory's own source.
  void list(const Location& directory, std::map<std::string, mode_t>& listing) const;

  // How commands start.
  std::string start_directory = "/";
  std::vector<std::string> environment;  // instead of Seedbed's own
  std::vector<std::string> disk_folders;

 private:
  std::shared_ptr<const PackedFiles> image_;
  PackedFiles added_;                          // folders that the image lacks
  std::map<std::string, std::string> mounts_;  // sources, by target; empty: the image
};

}  // namespace seedbed::guest
