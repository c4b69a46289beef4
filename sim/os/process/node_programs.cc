#include "sim/os/process/node_programs.h"

#include <fmt/format.h>

#include <csignal>
#include <filesystem>
#include <fstream>
#include <system_error>
#include <utility>

#include "sim/core/scheduler.h"

namespace seedbed {
namespace {

// Static, because a watcher has no path to the world. Empty between runs.
std::vector<const NodePrograms*>& live_node_programs() {
  static std::vector<const NodePrograms*> all;
  return all;
}

}  // namespace

NodePrograms::NodePrograms(Scheduler& run, NodeId node, Freeze freeze, Inspect inspect)
    : run_(run), node_(node), freeze_(std::move(freeze)), inspect_(std::move(inspect)) {
  live_node_programs().push_back(this);
}

NodePrograms::~NodePrograms() { std::erase(live_node_programs(), this); }

const NodePrograms* NodePrograms::of(NodeId node) {
  for (const NodePrograms* programs : live_node_programs()) {
    if (programs->node_ == node) return programs;
  }
  return nullptr;
}

std::vector<pid_t> NodePrograms::freeze() const {
  run_.stop(RunEnd::kStopped);
  return freeze_();
}

void NodePrograms::inspect(Inspection& inspection) const {
  run_.stop(RunEnd::kStopped);
  if (inspect_) inspect_(inspection);
}

void freeze_process_tree(pid_t process, std::vector<pid_t>* frozen) {
  // A process that has ended has no executable, also before its parent has waited for it.
  std::error_code error;
  if (std::filesystem::read_symlink(fmt::format("/proc/{}/exe", process), error).empty()) return;
  if (kill(process, SIGSTOP) != 0) return;
  frozen->push_back(process);
  std::filesystem::directory_iterator thread(fmt::format("/proc/{}/task", process), error);
  for (; !error && thread != end(thread); thread.increment(error)) {
    std::ifstream children(thread->path() / "children");
    for (pid_t child = 0; children >> child;) freeze_process_tree(child, frozen);
  }
}

}  // namespace seedbed
