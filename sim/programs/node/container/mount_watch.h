// MountWatch: notices that the programs of a run rely on a mount that is not simulated. Each node
// has its own copy of a shared volume, and no socket of the host.
//
//   watch.add(node, role, files);   // after the node's set-up
//   watch.take_findings();          // "api looked for the host's socket /run/a.sock"
#pragma once

#include <array>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/core/event.h"
#include "sim/os/supervisor/file_tree.h"
#include "sim/programs/plan/program_plan.h"

namespace seedbed::programs {

// A service has listed a shared folder of sources, in which another one has made a file.
inline constexpr char kListedSourcesProbe[] = "servers.listed_shared_sources";

class MountWatch {
 public:
  struct Finding {
    const char* probe = "";  // kUnsimulatedUseProbe or kListedSourcesProbe
    std::string sentence;
  };

  // The sources of bind mounts count from `directory`.
  explicit MountWatch(std::string directory) : directory_(std::move(directory)) {}

  // Watches the programs that use `files` from now on. They must end before this object does.
  void add(NodeId node, const RolePlan& role, guest::FileTree& files);

  // Those that are new since the last call. A role has at most one of a kind for each mount.
  std::vector<Finding> take_findings() { return std::exchange(findings_, {}); }

 private:
  struct Mount {
    NodeId node{};
    std::string role;
    std::string source;  // empty for a socket
    std::string target;
    std::string resolved_target;
    bool is_of_container = false;
  };
  struct Users {
    std::map<NodeId, const Mount*> readers;
    std::map<NodeId, const Mount*> writers;
    bool only_logs_changed = true;  // of the entries of a directory
  };

  void note(const Mount& mount, const std::string& path, guest::PathUse use);
  void note_user(const Mount& mount, const std::string& rest_of_path, bool writes);
  bool holds_sources(const Mount& mount, const std::string& folder) const;
  void report(const Mount& mount, Finding finding);

  std::string directory_;
  std::map<NodeId, std::vector<Mount>> mounts_;  // a list never changes
  // By the source and the path below it. A final slash stands for the entries of a directory.
  std::map<std::string, Users> users_;
  std::set<std::string> logs_;  // the files that were opened for appending, named as in users_
  std::set<std::array<std::string, 3>> reported_;  // roles, targets and probes
  std::vector<Finding> findings_;
};

}  // namespace seedbed::programs
