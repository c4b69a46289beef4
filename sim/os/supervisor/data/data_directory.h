// DataDirectory: /data, for one life of a node's programs. It shows the files of a Storage in the
// node's FileTree, and hands the programs' disk operations to its owner.
//
//   options.data = std::make_shared<DataDirectory>(storage, options.files);
//   data.attach(*options.files, {});
//   guest.run(port);                              // stops when a thread needs the disk
//   if (auto operation = data.take_operation())   // the owner performs it, and later calls
//     data.complete(*operation, 0);
//
// Further folders may lie on the disk too. Their files stay the host's until a program changes
// them, and are adopted then. Nodes that share a volume have one DataDirectory, for as long as any
// of them runs.
//
// A thread waits in its system call until its operations are complete, and nothing shows their
// effect before. So no output of a program can depend on an operation that the disk has not seen.
// See docs/reference/data_directory.md.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "sim/os/supervisor/data/storage.h"

namespace seedbed::guest {

class FileHandle;
class FileTree;
struct Inode;
struct Kernel;
struct Location;

// One system call's use of the disk. Calls take turns, so that the tree cannot change between the
// checks of a call and its effect. A call that has only syncs left lets the next one begin.
struct DiskTurn {
  enum class State { kQueued, kStarted, kSyncing, kOver };

  const Kernel* kernel = nullptr;
  int thread = 0;
  // The open file of a write. Its writes never overlap, because they share a position.
  const FileHandle* writer = nullptr;
  State state = State::kQueued;
  std::deque<std::shared_ptr<const FileOperation>> operations;  // that are not complete
  int error = 0;                                                // of the one that failed
  std::function<int64_t()> finish;                              // gives the call's result
  uint64_t stack = 0;                                           // as in DiskCaller
  // If set, ends the turn as soon as its operations are complete. Otherwise its thread does that.
  std::function<void(DiskTurn&)> end_early;
};

// Functions that touch mapped files throw ChildFailure if the host's file system fails.
class DataDirectory {
 public:
  // Replaces the names of the disk in `names`, which is the node's tree or its common_disk().
  // `storage` must outlive this object.
  DataDirectory(Storage& storage, std::shared_ptr<FileTree> names);

  // Brings the canonical `folders` of a node to the disk, and creates those that it lacks.
  void attach(FileTree& files, const std::set<std::string>& folders);
  // Adds a file, as if it had always been at that path of the disk.
  void add_initial_file(const std::string& path, const CachedFile& file);
  // The same for an unchanged file of the host or an image. Throws CallError.
  void add_initial_file(const std::string& path, const Location& original);

  // --- For the owner ---

  // The operation that the disk is to perform next. Null if there is none. Any number of syncs
  // can be in flight, and one other operation.
  std::shared_ptr<const FileOperation> take_operation();
  // An operation in flight has succeeded (0), or failed with this errno.
  void complete(const FileOperation& operation, int error);
  // Tells the Storage what programs have stored through their mappings.
  void collect_stores();
  // True if a program may have changed a file without any disk operation.
  bool allows_stores() const { return allows_stores_; }
  // True if the disk has nothing but the folders with which it began.
  bool is_empty() const;
  // The programs have ended: tells the Storage of their last stores, permissions and times.
  void close();

  // --- For system calls ---

  Storage& storage() const { return storage_; }
  // Moves a file of the host and its folders to the disk, and updates `location`, which must be
  // in one of its folders and may be absent. Throws CallError.
  void adopt(FileTree& files, Location& location);
  std::shared_ptr<Inode> inode_of(const std::shared_ptr<CachedFile>& file);
  bool has_operation() const { return !ready_.empty(); }
  // A turn leaves the queue when it is over, or when nothing else refers to it.
  std::shared_ptr<DiskTurn> queue_turn(const Kernel& kernel, int thread, const FileHandle* writer);
  // The first turn of the queue that neither syncs nor waits for its open file; may be null. A
  // `kernel` passes the turns that other nodes have only queued, because those may be paused.
  std::shared_ptr<DiskTurn> current_turn(const Kernel* kernel = nullptr);
  // The current turn has got its operations.
  void start_turn(const Kernel& kernel);

  // Gives the file a copy on the host, which the kernel can map or execute. `is_writable`: a
  // program may change the copy through a shared mapping.
  void copy_to_host(Inode& inode, bool is_writable);
  // The file whose copy is at `host_path`; null if there is none.
  std::shared_ptr<Inode> file_copied_to(const std::string& host_path) const;
  // Returns false if the disk has no space for some of them.
  bool collect_stores(const Inode& inode);
  // Writes to the page cache without a disk operation. Returns false if the disk has no space.
  bool store(const Inode& inode, uint64_t offset, std::string_view bytes);
  // Reads the page cache, which includes stores that have not been collected.
  std::string read(const Inode& inode, uint64_t offset, uint64_t max_bytes) const;

 private:
  struct Shown {
    std::weak_ptr<Inode> inode;
    bool has_copy = false;
    bool is_writable = false;  // as for copy_to_host()
  };

  void mount(FileTree& files, const std::string& folder);
  void add_name(const std::string& path, const std::shared_ptr<CachedFile>& file);
  void apply(const FileOperation& operation);
  void update_copy(const FileOperation& operation);

  Storage& storage_;
  std::shared_ptr<FileTree> names_;
  std::map<uint64_t, Shown> shown_;  // by inode number
  std::deque<std::weak_ptr<DiskTurn>> turns_;
  // The turns that have operations left. They outlive a thread that is killed.
  std::deque<std::shared_ptr<DiskTurn>> ready_;
  std::vector<std::shared_ptr<DiskTurn>> in_flight_;
  bool allows_stores_ = false;
};

}  // namespace seedbed::guest
