// MountWatch: notices that the programs of a run rely on a mount that is not simulated. Each node
// has its own copy of a shared volume, and no socket of the host.
//
//   watch.add(node, "api", service, files);   // after the node's set-up
//   watch.take_findings();                    // "api looked for the host's socket /run/a.sock"
#pragma once

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/core/event.h"
#include "sim/guest/file_tree.h"
#include "sim/programs/plan/program_plan.h"

namespace seedbed::programs {

class MountWatch {
 public:
  // Watches the programs that use `files` from now on. They must end before this object does.
  void add(NodeId node, const RolePlan& role, guest::FileTree& files);

  // The sentences that are new since the last call. A role has at most one for each mount.
  std::vector<std::string> take_findings() { return std::exchange(findings_, {}); }

 private:
  struct Mount {
    NodeId node{};
    std::string role;
    std::string source;  // empty for a socket
    std::string target;
    std::string resolved_target;
  };
  struct Users {
    std::map<NodeId, const Mount*> readers;
    std::map<NodeId, const Mount*> writers;
  };

  void note(const Mount& mount, const std::string& path, guest::PathUse use);
  void note_user(const Mount& mount, const std::string& rest_of_path, bool writes);
  void report(const Mount& mount, std::string sentence);

  std::map<NodeId, std::vector<Mount>> mounts_;  // a list never changes
  // By the source and the path below it. A final slash stands for the entries of a directory.
  std::map<std::string, Users> users_;
  std::set<std::pair<std::string, std::string>> reported_;  // roles and targets
  std::vector<std::string> findings_;
};

}  // namespace seedbed::programs
