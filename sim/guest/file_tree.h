// FileTree: the files of one node. The node reads the host's files, but what it creates, changes or
// removes is private: it lies over the host's tree, and no other node sees it. The tree outlives
// the node's processes.
//
//   Location log = tree.resolve("/srv/app/log", Follow::kYes, {});
//   tree.make_private(log);          // copies the host's file, if it is still the host's
//   open(log.host_path().c_str(), O_WRONLY);
//
// The content of a private file is in a temporary file of the host, so that the kernel serves
// reads, locks and mappings. Names, directories and links are in memory. The functions that change
// the tree throw CallError.
#pragma once

#include <sys/stat.h>

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/core/time.h"
#include "sim/guest/data/outside_data.h"

namespace seedbed::guest {

struct CachedFile;

// A private file, directory or symbolic link. Hard links share one.
struct Inode {
  Inode() = default;
  ~Inode();  // removes `content`
  Inode(const Inode&) = delete;
  Inode& operator=(const Inode&) = delete;

  uint64_t number = 0;
  mode_t mode = 0;      // with the type
  Duration modified{};  // since 1970
  std::string content;  // of a regular file: its path on the host
  std::string target;   // of a symbolic link
  nlink_t links = 0;
  // Null outside of the data directory. It has the file's bytes, and `content` only serves locks
  // and mappings.
  std::shared_ptr<CachedFile> cached;
};

// What a path names.
struct Location {
  std::string path;              // absolute, without symbolic links before its last component
  mode_t mode = 0;               // with the type; 0: nothing has this name
  std::shared_ptr<Inode> inode;  // null unless it is private
  std::string target;            // of a symbolic link

  // Of what the supervisor makes up, under /proc and /sys:
  bool is_virtual = false;
  std::string text;                // the content of a regular file
  std::vector<std::string> names;  // the entries of a directory
  std::optional<int> descriptor;   // opening the path duplicates this descriptor

  bool exists() const { return mode != 0; }
  const std::string& host_path() const { return inode == nullptr ? path : inode->content; }
};

enum class Follow { kNo, kYes };  // a symbolic link in the last component

class FileTree {
 public:
  using VirtualFiles = std::function<Location(const std::string& path)>;

  // Changes at or below the `shared` paths, which are absolute, go to the host's files.
  explicit FileTree(std::vector<std::string> shared = {});
  ~FileTree();
  FileTree(const FileTree&) = delete;
  FileTree& operator=(const FileTree&) = delete;

  // Walks the absolute `path`. Only its last component may be absent. `virtual_files` answers for
  // /proc and /sys.
  Location resolve(const std::string& path, Follow follow, const VirtualFiles& virtual_files) const;
  // The entries of a directory with their types, in the order of their names.
  std::map<std::string, mode_t> list(const Location& directory) const;
  bool is_shared(const std::string& path) const;
  // True if the node has changed nothing.
  bool is_pristine() const { return next_inode_ == 0 && entries_.empty(); }

  OutsideData& outside_data() { return outside_data_; }

  // The path of some private regular file; empty if there is none.
  std::string any_private_file() const;

  // The path that an open directory has now, which differs from its own after a rename.
  std::string current_path(const Location& directory) const;

  // These throw what remove() and rename() would. The second returns false if there is nothing to
  // do.
  void check_remove(const Location& location) const;
  bool check_rename(const Location& from, const Location& to) const;

  // Each of these is for a path that is not shared.
  void create(Location& absent, mode_t mode, Duration now);
  // Replaces a regular file of the host by a private copy, which is empty unless `keeps_content`.
  void make_private(Location& file, bool keeps_content = true);
  void link(const Location& file, const Location& absent);
  void remove(const Location& location);
  // A directory of the host cannot be moved: as in overlayfs, the error is EXDEV.
  void rename(Location& from, const Location& to);
  // Makes the host's file at `path` look absent.
  void hide(const std::string& path) { set_entry(path, nullptr); }
  // Drops all entries below `directory`.
  void forget_below(const std::string& directory);
  void forget(const std::string& path) { entries_.erase(path); }
  // Creates the host's file of an inode that has none yet.
  void provide_content(Inode& inode);

  // Copies the private files into `folder`. Those below `start` keep their path relative to it, and
  // the others go to `folder`/_root. Throws std::runtime_error.
  void copy_to(const std::string& folder, const std::string& start) const;

 private:
  Location look_up(const Location& parent, const std::string& name,
                   const VirtualFiles& virtual_files) const;
  std::string new_content();
  void set_entry(const std::string& path, std::shared_ptr<Inode> inode);

  std::vector<std::string> shared_;
  // By path. A null entry hides a file of the host. A private directory hides all that the host has
  // below it, unless it stands for a directory of the host (CachedFile::shows_host).
  std::map<std::string, std::shared_ptr<Inode>> entries_;
  std::string folder_;  // holds the contents; empty until the first one is needed
  uint64_t next_inode_ = 0;
  OutsideData outside_data_;
};

// True if `path` is `folder` or lies below it.
bool is_within(const std::string& path, const std::string& folder);
// The inode number that a program sees for a file of the host.
uint64_t inode_number_of(const std::string& path);

}  // namespace seedbed::guest
