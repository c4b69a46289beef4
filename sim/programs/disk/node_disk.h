// NodeDisk: connects the data directory of a node's programs to the FileSystem on the node's disk,
// for one incarnation.
//
//   NodeDisk disk(env, wanted, wake);
//   disk.fill_in(options);             // before the Guest is made
//   guest.run(port);
//   disk.flush();                      // last, after the records and the packets
//
// The guest stops at each disk operation. So the records and packets of a run() all precede its
// operation, and a crash that the operation triggers finds nothing later.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/os/supervisor/data/file_system_type.h"
#include "sim/os/supervisor/guest.h"
#include "sim/world/env.h"

namespace seedbed::programs {

class MountedDisk;
class SharedMachine;

inline constexpr const char* kEvictionProbe = "servers.eviction";

// False for the root, and for the folders that the supervisor makes up. `folder` is absolute.
bool may_lie_on_disk(const std::string& folder);

struct NodeDiskOptions {
  std::optional<uint64_t> capacity_bytes;
  bool file_sync_saves_name = false;
  guest::FileSystemType file_system = guest::FileSystemType::kUnnamed;
  std::optional<ChildCommand> image = std::nullopt;  // fills /data, once for all runs
  std::vector<std::string> folders = {};  // beside /data; relative to the working directory
  bool torn_sectors = false;
  uint32_t evict_percent = 0;
  // /data exists and begins empty, whatever an image or a mount has there.
  bool has_plain_data_folder = true;
  // The volumes that are mounted more than once, by their targets.
  struct Volume {
    std::string name;
    bool begins_empty = false;
  };
  std::map<std::string, Volume> shared_volumes = {};
  SharedMachine* machine = nullptr;  // null: the node has its own disk
};

class NodeDisk {
 public:
  // Calls `wake`, which must not block, when an operation is complete. The Guest must not outlive
  // this object.
  NodeDisk(Env& env, NodeDiskOptions wanted, std::function<void()> wake);
  ~NodeDisk();
  NodeDisk(const NodeDisk&) = delete;
  NodeDisk& operator=(const NodeDisk&) = delete;

  // Both throw ChildFailure, and neither blocks.
  // Shows the data directory in `options.files`, as the page cache has it now.
  void fill_in(guest::GuestOptions& options);
  // Submits the operations for which threads wait.
  void flush();

  // True once a file has had a writable shared mapping. A store to it reaches the page cache while
  // the guest runs, and so before flush().
  bool changes_without_flush() const;

  // The programs have done something for which those of other nodes on the disk may wait.
  void wake_neighbours();

 private:
  void choose_places(guest::FileTree& files, std::set<std::string> folders);
  void mount(const guest::GuestOptions& options);
  void fill_new_folders(const guest::GuestOptions& options);

  Env& env_;
  NodeDiskOptions wanted_;
  std::function<void()> wake_;
  std::shared_ptr<MountedDisk> mounted_;
  NodeTime stores_collected_{};
};

}  // namespace seedbed::programs
