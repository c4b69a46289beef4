// FileTree: the files of one node. The node reads the host's files, but what it creates, changes or
// removes is private: it lies over the host's tree, and no other node sees it. The tree outlives
// the node's processes.
//
//   Location log = tree.resolve("/srv/app/log", Follow::kYes, {});
//   tree.make_private(log);          // copies the host's file, if it is still the host's
//   open(log.host_path().c_str(), O_WRONLY);
//
// The content of a private file is in a temporary file of the host, so that the kernel can map it.
// Names, directories and links are in memory. The functions that change the tree throw CallError,
// and leave the checks of a system call to its handler.
#pragma once

#include <sys/stat.h>

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/os/supervisor/data/outside_data.h"
#include "sim/os/supervisor/file_attributes.h"
#include "sim/os/supervisor/files/lock_table.h"
#include "sim/os/supervisor/files/private_space.h"

namespace seedbed {
struct ClosedEnvironment;
}

namespace seedbed::guest {

class Call;
class Channel;
class Description;
class Inotify;
class RootFiles;
struct CachedFile;
struct PackedFile;

// A file of any type that is private, or on the disk. Hard links share one.
struct Inode {
  Inode() = default;
  ~Inode();  // removes `content`
  Inode(const Inode&) = delete;
  Inode& operator=(const Inode&) = delete;

  uint64_t number = 0;
  mode_t mode = 0;  // with the type
  Attributes attributes;
  std::string path;    // its latest name
  std::string origin;  // the host's file of which this is a copy; empty: none
  nlink_t links = 0;
  int descriptions = 0;      // that are open
  bool is_linkable = false;  // O_TMPFILE has made it, and linkat(2) may give it its first name

  std::string content;  // of a regular file: its path on the host
  int memory = -1;      // of memfd_create(2): the supervisor's descriptor, which `content` names
  std::string target;   // of a symbolic link
  bool shows_host = false;      // of a directory: the host's entries lie under its own
  std::weak_ptr<Channel> pipe;  // of a FIFO that is open
  // Null unless the file is on the disk. It has the bytes, and `content` only serves mappings.
  std::shared_ptr<CachedFile> cached;
};

// What a path names.
struct Location {
  std::string path;              // absolute, without symbolic links before its last component
  mode_t mode = 0;               // with the type; 0: nothing has this name
  std::shared_ptr<Inode> inode;  // null for a file of the host, or a virtual one
  std::string target;            // of a symbolic link

  // Of what the supervisor makes up (proc/virtual_files.h):
  bool is_virtual = false;
  std::string text;                                      // the content of a regular file
  std::function<void(std::string_view bytes)> on_write;  // empty: it is read-only
  std::vector<std::string> names;                        // the entries of a directory
  std::shared_ptr<Description> description;              // to which a link in /proc/PID/fd leads
  std::optional<uint32_t> user;                          // as in Attributes
  std::optional<uint32_t> group;
  // Makes the file up again, with its present content. Null if that never changes.
  std::optional<Location> (*refresh)(const Call& call, const std::string& path) = nullptr;

  // Of an unchanged file that the host does not have at `path`:
  std::string source;                  // where the host has it; empty for a folder of an image
  const PackedFile* packed = nullptr;  // null unless it is part of an image or a bundle
  std::string packed_as;               // in a bundle: where the machine that packed it had it
  bool has_fixed_time = false;         // see on_closed_host()

  bool exists() const { return mode != 0; }
  bool is_unlinked() const { return inode != nullptr && inode->links == 0; }
  // True if the entries of this directory include those that the host has at its path.
  bool shows_host() const { return inode == nullptr || inode->shows_host; }
  const std::string& host_path() const {
    if (inode != nullptr) return inode->content;
    return packed != nullptr || !source.empty() ? source : path;
  }
  // The path of an unchanged file in host_view(); empty if it is part of an image.
  const std::string& name_on_host() const { return packed == nullptr ? host_path() : packed_as; }
  // A copy has the id of its origin, so that locks and watches go on.
  FileId id() const;
};

// Whether to follow a symbolic link in the last component. kToCreate is kYes for O_CREAT: a final
// slash, also in the link, then fails with EISDIR.
enum class Follow { kNo, kYes, kToCreate };

// What depends on the process that resolves a path. Both functions may be empty.
struct PathWalker {
  // Returns nothing unless the supervisor makes up what is at `path`.
  std::function<std::optional<Location>(const std::string& path)> find_virtual;
  // Throws CallError unless names may be looked up in `directory`.
  std::function<void(const Location& directory)> require_search;
};

// What a program does with a path. kList includes watching a directory. kAppend comes before the
// kChange of a file that is opened with O_APPEND.
enum class PathUse { kLookUp, kList, kAppend, kChange };

class FileTree {
 public:
  // Changes at or below the `shared` paths, which are absolute, go to the host's files. The nodes
  // of a run have the same `shared_locks`.
  explicit FileTree(std::vector<std::string> shared = {},
                    std::shared_ptr<LockTable> shared_locks = std::make_shared<LockTable>());
  ~FileTree();
  FileTree(const FileTree&) = delete;
  FileTree& operator=(const FileTree&) = delete;

  // Puts `root` in the place of the host's files, before the tree is used. In an image, no path is
  // shared.
  void set_root(std::shared_ptr<const RootFiles> root);
  const RootFiles* root_files() const { return own_root_.get(); }
  bool is_in_image() const;
  bool is_read_only(const std::string& path) const;
  bool is_noexec(const std::string& path) const;

  // By the canonical path of each folder that lies on the disk, its path there. The two differ only
  // if several nodes use the disk. `disk` then has the names of its files, and is otherwise null.
  using DiskFolders = std::map<std::string, std::string>;
  void set_disk_folders(DiskFolders folders, std::shared_ptr<FileTree> disk);
  const DiskFolders& disk_folders() const { return disk_folders_; }
  // Empty if `path` does not lie on the disk.
  std::string path_on_disk(const std::string& path) const;
  bool is_on_disk(const std::string& path) const {
    return !disk_folders_.empty() && !path_on_disk(path).empty();
  }
  // Null unless other nodes use the same disk.
  FileTree* common_disk() const { return common_disk_.get(); }
  // Makes this the tree of such a disk. It cannot tell what lies under its names.
  void become_common_disk() { is_common_disk_ = true; }

  // Shows the project at its fixed path, before the tree is used. An image overrides that.
  void close(std::shared_ptr<const ClosedEnvironment> closed);
  const std::shared_ptr<const ClosedEnvironment>& closed() const { return closed_; }
  // `text` with the paths that programs see in place of the host's.
  std::string shown(std::string text) const;

  // Walks the absolute `path`. Only its last component may be absent.
  Location resolve(const std::string& path, Follow follow, const PathWalker& walker) const;
  // The directory that has, or would have, the name of a `file` that is not virtual.
  Location parent_of(const Location& file) const;
  // What has become of a file that was opened earlier: it may have another name or mode, or a copy.
  Location current(const Location& file) const;
  // What the node has created or changed at a canonical `path`; absent if nothing.
  Location own_file_at(const std::string& path) const;
  // The inode that has replaced the host's file at `origin`; null if there is none.
  std::shared_ptr<Inode> copy_of(const std::string& origin) const;
  // Of the file at a canonical `path`, which must exist. Neither asks the host.
  FileId id_at(const std::string& path) const;
  uint64_t inode_number_at(const std::string& path) const;
  // The entries of a directory with their types, in the order of their names.
  std::map<std::string, mode_t> list(const Location& directory) const;
  bool is_shared(const std::string& path) const;
  // True unless what is at the canonical `path` is the same for all nodes and at all times.
  bool may_differ_from_host(const std::string& path) const;
  // The same for the names in a directory.
  bool has_own_names_in(const std::string& directory) const;
  // True if the node has changed nothing.
  bool is_pristine() const { return next_inode_ == 0 && entries_.empty(); }

  PrivateSpace& private_space() { return private_space_; }
  OutsideData& outside_data() { return outside_data_; }
  LockTable& locks_of(FileId file) {
    if (file.device == FileId::Device::kDisk && common_disk_ != nullptr)
      return common_disk_->locks_;
    return file.device == FileId::Device::kShared ? *shared_locks_ : locks_;
  }

  // The path of some private regular file; empty if there is none.
  std::string any_private_file() const;

  // An inode without a name.
  std::shared_ptr<Inode> new_inode(mode_t mode, const Attributes& attributes);
  // Each of these is for a path that is not shared.
  void create(Location& absent, mode_t mode, const Attributes& attributes);
  // Replaces a file of the host by a private copy, which is empty unless `keeps_content`.
  void make_private(Location& file, bool keeps_content = true);
  // `file` has just replaced the host's file at its path.
  void note_copy(const Location& file);
  void link(const Location& file, const Location& absent);
  void remove(const Location& location);
  // `from` must have an inode.
  void rename(const Location& from, const Location& to);
  // Makes the host's file at `path` look absent.
  void hide(const std::string& path) { set_entry(path, nullptr); }
  // Drops all entries below `directory`.
  void forget_below(const std::string& directory);
  // Drops the entries of the mount at `target`, but not those of mounts below it.
  void empty_mount(const std::string& target);
  // The sum of the sizes of the private files below `target`, in whole pages.
  uint64_t bytes_in_tmpfs(const std::string& target) const;
  // `file` is to grow by so many bytes. Fails with ENOSPC if its tmpfs has no room for that.
  void take_room(const Location& file, uint64_t bytes);
  void forget(const std::string& path) { entries_.erase(path); }
  // Creates the host's file of an inode that has none yet.
  void provide_content(Inode& inode);

  // Copies the private files into `folder`. Those below `start` keep their path relative to it, and
  // the others go to `folder`/_root. Throws std::runtime_error.
  void copy_to(const std::string& folder, const std::string& start) const;

  std::vector<std::weak_ptr<Inotify>> watchers;
  // Gets the absolute paths that programs use, also those of absent files. May be empty.
  std::function<void(const std::string& path, PathUse use)> on_use;
  void note_use(const std::string& path, PathUse use) const {
    if (on_use) on_use(path, use);
  }

 private:
  // Null if there is no entry.
  const std::shared_ptr<Inode>* entry_at(const std::string& path) const;
  std::shared_ptr<Inode> inode_at(const std::string& path) const;
  // The inverse of path_on_disk().
  std::string path_of_disk_file(const std::string& on_disk) const;
  void list_entries(const std::string& directory, std::map<std::string, mode_t>& listing) const;
  bool has_unchanged(const std::string& path) const;
  Location root() const;
  Location unchanged(std::string path) const;
  Location look_up(const Location& parent, const std::string& name, const PathWalker& walker) const;
  std::string new_content();
  void set_entry(const std::string& path, std::shared_ptr<Inode> inode);

  std::vector<std::string> shared_;
  std::shared_ptr<const RootFiles> own_root_;        // may be null
  std::shared_ptr<const ClosedEnvironment> closed_;  // null if the environment is inherited
  // By path. A null entry hides a file of the host. A private directory hides all that the host has
  // below it, unless it stands for a directory of the host (Inode::shows_host).
  std::map<std::string, std::shared_ptr<Inode>> entries_;
  std::map<std::string, std::weak_ptr<Inode>> copies_;  // by origin
  std::string folder_;  // holds the contents; empty until the first one is needed
  uint64_t next_inode_ = 0;
  PrivateSpace private_space_;
  OutsideData outside_data_;
  LockTable locks_;
  std::shared_ptr<LockTable> shared_locks_;
  DiskFolders disk_folders_;
  std::shared_ptr<FileTree> common_disk_;
  bool is_common_disk_ = false;
  std::map<std::string, uint64_t>
      tmpfs_bounds_;  // upper ones of bytes_in_tmpfs(), which takes long
};

// True if `path` is `folder` or lies below it.
bool is_within(const std::string& path, const std::string& folder);
// Both take an absolute path without a final slash. The root is its own directory.
std::string directory_of(const std::string& path);
std::string path_in(const std::string& directory, const std::string& name);
// The attributes and the inode number that a program sees for a file of the host.
Attributes attributes_on_host(const Location& file);
uint64_t inode_number_of(const std::string& path);

}  // namespace seedbed::guest
