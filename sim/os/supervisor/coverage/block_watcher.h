// BlockWatcher: learns which basic blocks the supervised programs of a run execute. A run is
// the same with a watcher and without.
#pragma once

#include <span>
#include <string>

namespace seedbed::guest {

class BlockWatcher {
 public:
  virtual ~BlockWatcher() = default;

  // A process has mapped the code of the file that it knows as `path`. Returns a flag for each site
  // of the file's CodeTable, or none to leave the file out. The supervisor watches the blocks whose
  // flags are false, and sets a flag when its block runs. The flags outlive the watcher, and other
  // processes may set them at any time.
  virtual std::span<bool> reached_sites(const std::string& path, const std::string& host_path) = 0;
  // A node runs `command` without the supervisor, so its blocks are not seen.
  virtual void note_unsupervised(const std::string& /*command*/) {}
};

}  // namespace seedbed::guest
