// RestartTemplate: lets the restarts of a program skip the loading of its runtime and libraries. It
// watches the first start, and freezes a copy before the first contact with the simulated world:
// the node's own files, the network, its input, or another process. So recovery always runs.
//
// Unlike a snapshot it is no cache, but part of the run. A restart keeps the ids, the entropy and
// the times that the first start has read.
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>

#include "sim/os/supervisor/call.h"
#include "sim/os/supervisor/snapshot/frozen_process.h"

namespace seedbed::guest {

// If the host cannot make a copy, the functions throw ChildStarved.
class RestartTemplate final : private CallObserver {
 public:
  RestartTemplate() = default;
  ~RestartTemplate() override;
  RestartTemplate(const RestartTemplate&) = delete;
  RestartTemplate& operator=(const RestartTemplate&) = delete;

  // Of the Vdso that all incarnations of the machine must use. Throws std::system_error.
  int vdso_descriptor();
  // As start_command(). A new template replaces one of another line, or one that has looked at a
  // path which the node has changed since.
  void start(Kernel& kernel, const ChildCommand& line, const std::shared_ptr<Command>& command);

 private:
  void before_call(const Call& call) override;
  void before_lookup(const Call& call, const std::string& path) override;
  bool is_watched(const Call& call) const { return call.process.command == watched_; }
  bool is_outdated(const FileTree& files) const;
  void freeze(const Call& call, const std::string& path = "");
  void end_watch(const Call& call, const std::string& path = "");

  std::optional<Kernel> keeper_;
  std::optional<FrozenProcess> frozen_;
  std::string line_;
  std::string end_;                   // see Command::template_end
  std::shared_ptr<Command> watched_;  // null after its first contact
  int freezes_ = 0;                   // of that command
  std::set<std::string> looked_up_;
  std::set<std::string> listed_;
};

}  // namespace seedbed::guest
