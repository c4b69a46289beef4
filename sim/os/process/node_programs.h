// NodePrograms: lets a debugger find the processes of a node. The host of a node's programs owns
// one for as long as the node is up.
//
//   if (const NodePrograms* programs = NodePrograms::of(event.node))      // in a watcher
//     std::vector<pid_t> stopped = programs->freeze();
#pragma once

#include <sys/types.h>

#include <functional>
#include <vector>

#include "sim/core/ids.h"

namespace seedbed {

class Scheduler;
struct Inspection;

class NodePrograms {
 public:
  // Stops all live processes of the node, and returns them, the most relevant first. Nothing traces
  // them afterwards.
  using Freeze = std::function<std::vector<pid_t>()>;

  // Carries out an Inspection at once. Empty for a real server, whose run does that itself.
  using Inspect = std::function<void(Inspection&)>;

  NodePrograms(Scheduler& run, NodeId node, Freeze freeze, Inspect inspect = nullptr);
  ~NodePrograms();
  NodePrograms(const NodePrograms&) = delete;
  NodePrograms& operator=(const NodePrograms&) = delete;

  // Null if the node is down, or runs no programs.
  static const NodePrograms* of(NodeId node);

  // Calls the Freeze, and ends the run, which cannot go on without those processes. The caller must
  // kill them before it returns to the run.
  std::vector<pid_t> freeze() const;
  // Calls the Inspect, and ends the run.
  void inspect(Inspection& inspection) const;

 private:
  Scheduler& run_;
  NodeId node_;
  Freeze freeze_;
  Inspect inspect_;
};

// Sends SIGSTOP to `process` and its descendants, and appends them to `frozen`, parents first.
void freeze_process_tree(pid_t process, std::vector<pid_t>* frozen);

}  // namespace seedbed
