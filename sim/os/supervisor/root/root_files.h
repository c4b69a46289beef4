// RootFiles: the unchanged files of a container. They are those of its image, with its mounts over
// them. Without an image, the host's files and the copies of a Dockerfile take its place.
//
//   auto root = std::make_shared<RootFiles>(files_of_image);
//   root->mount("/app", {.source = folder_of_shop});
//   tree.set_root(root);
//
// Names, owners and links are in memory, so no path of the image is ever a path of the host.
#pragma once

#include <sys/stat.h>

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/os/supervisor/root/copied_files.h"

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

struct Mount {
  enum class Kind {
    kBind,          // shows the host's `source`
    kLink,          // a symbolic link to `source`
    kVolume,        // shows the image's files, even below a bind mount
    kCopiedVolume,  // shows only what is on the disk
    kTmpfs,
    kText,  // a private file
  };

  Kind kind = Kind::kBind;
  std::string source = {};  // a canonical path of the host
  bool is_read_only = false;
  PackedFile made_up = {.user = std::nullopt, .group = std::nullopt};  // a target that is new
  uint64_t capacity_bytes = 0;                                         // of a tmpfs; 0: no limit
  bool is_noexec = false;                                              // of a tmpfs
};

class RootFiles {
 public:
  // Adds the host's /dev, and the folders for virtual files.
  explicit RootFiles(std::shared_ptr<const PackedFiles> image);
  // For programs of the host. `closed` may be null. No tmpfs hides the `needed` folders.
  RootFiles(std::shared_ptr<const ClosedEnvironment> closed, std::vector<std::string> needed);

  bool has_image() const { return image_ != nullptr; }

  // These take an absolute path, and throw ChildFailure if it cannot be resolved. A result is its
  // canonical form.

  std::string canonical(const std::string& path) const;
  // Makes sure that there is a folder. By default, a new one belongs to the node's first user.
  std::string add_folder(const std::string& path, const PackedFile& if_new = Mount().made_up);
  // Only without an image, and before any mount.
  void add_copies(std::vector<CopiedFiles::Copy> copies, IgnoreRules ignored);
  // A folder must be mounted before those below it.
  std::string mount(const std::string& target, Mount mount);

  // The others take canonical paths, and may throw CallError.

  Location find(const std::string& path) const;
  // Adds the types of the entries.
  void list(const std::string& directory, std::map<std::string, mode_t>& listing) const;
  // The same for what a new volume begins with: the image or the copies, without any mount.
  Location find_built(const std::string& path) const;
  void list_built(const std::string& directory, std::map<std::string, mode_t>& listing) const;
  // Adds only the mounts in `directory`, and the folders that lead to mounts.
  void list_mounts(const std::string& directory, std::map<std::string, mode_t>& listing) const;

  using Mounts = std::map<std::string, Mount>;  // by target
  const Mounts& mounts() const { return mounts_; }
  // The innermost one; null if there is none.
  const Mounts::value_type* mount_around(const std::string& path) const;
  // True below a mount with `noexec`, except for the host's folders that show through it.
  bool is_noexec(const std::string& path) const;
  // True at a mount, and for the folders above one.
  bool leads_to_mount(const std::string& path) const;

  // How commands start.
  std::string start_directory;           // empty: each in its own folder of the host
  std::vector<std::string> environment;  // with an image, instead of Seedbed's own

  bool is_read_only = false;  // apart from the mounts and `disk_folders`
  std::set<std::string> disk_folders;

 private:
  Location find_existing(const std::string& path) const;
  Location find_on_host(const std::string& path) const;
  void list_host(const std::string& directory, std::map<std::string, mode_t>& listing) const;
  bool is_needed(const std::string& path, const std::string& tmpfs) const;

  std::shared_ptr<const PackedFiles> image_;
  std::shared_ptr<const ClosedEnvironment> closed_;
  std::vector<std::string> needed_;
  CopiedFiles copies_;
  PackedFiles added_;  // folders that exist even if nothing else has them
  Mounts mounts_;
};

}  // namespace seedbed::guest
