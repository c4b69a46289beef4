// MountedDisk: carries the operations of a DataDirectory to the FileSystem, and their results back.
// It exists while any node that uses the disk is up.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>

#include "sim/os/supervisor/data/data_directory.h"
#include "sim/programs/disk/file_system.h"

namespace seedbed::programs {

class MountedDisk {
 public:
  // `names` is as for DataDirectory. Events name the node `owner`.
  MountedDisk(FileSystem& file_system, std::shared_ptr<guest::FileTree> names, Scheduler& scheduler,
              NodeId owner);
  ~MountedDisk();
  MountedDisk(const MountedDisk&) = delete;
  MountedDisk& operator=(const MountedDisk&) = delete;

  // Submits the operations for which threads wait. Throws ChildFailure.
  void flush();
  // The nodes take turns in being woken first, so that none keeps the disk to itself.
  void wake_all_but(NodeId node);

  const std::shared_ptr<guest::DataDirectory> data;
  std::map<NodeId, std::function<void()>> wakers;  // of the nodes that are up
  // The places of the volumes that are still empty, before any program has used the disk.
  std::set<std::string> new_volumes;

 private:
  void complete(const guest::FileOperation& operation, const Result<Nothing>& result);
  void evict_clean_pages();

  FileSystem& file_system_;
  Scheduler& scheduler_;
  NodeId owner_;
  size_t completions_ = 0;
  std::string failure_;  // of the host's file system
};

}  // namespace seedbed::programs
