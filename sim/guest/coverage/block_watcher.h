// BlockWatcher: learns which basic blocks the supervised programs of this process execute. A run is
// the same with a watcher and without.
#pragma once

#include <memory>
#include <string>
#include <vector>

namespace seedbed::guest {

class BlockWatcher {
 public:
  virtual ~BlockWatcher() = default;

  // A process has mapped the code of the file that it knows as `path`. Returns a flag for each site
  // of the file's CodeTable, or null to leave the file out. The supervisor watches the blocks whose
  // flags are false, and sets a flag when its block runs.
  virtual std::shared_ptr<std::vector<bool>> reached_sites(const std::string& path,
                                                           const std::string& host_path) = 0;

  // Applies to the nodes that start while it is set.
  static inline BlockWatcher* active = nullptr;
};

}  // namespace seedbed::guest
