// ProgramFaults: where the faults of applications meet the nodes that run real servers. The
// injector and the nodes of one run share an instance through Setup::views.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/core/hash.h"
#include "sim/core/random.h"
#include "sim/fault/cluster_state.h"
#include "sim/fault/fault_plan.h"

namespace seedbed {

// One incarnation of a server. No function blocks, and the node must not be paused when work is
// asked of it.
class ServerControl {
 public:
  virtual ~ServerControl() = default;

  // Sends the stop signal. The server is stopping until it exits, or its grace period is over.
  virtual void stop() = 0;
  virtual bool is_stopping() const = 0;
  // The first call begins to test whether the server serves.
  virtual bool has_got_ready() = 0;
  virtual void run_command(const Fault& fault) = 0;
  virtual bool runs_command(const Fault& fault) const = 0;
};

struct Stage;          // sim/fault/catalogue.h
class FunctionFaults;  // sim/fault/function_faults.h

// The members of the roles, and the faults add_server and remove_server. No function blocks.
class MemberChanges {
 public:
  virtual ~MemberChanges() = default;

  // True while the node runs nothing: it is a spare, or has been removed.
  virtual bool is_idle(NodeId node) const = 0;
  // During a change, as the members are meant to be after it.
  virtual bool is_member(NodeId node) const = 0;
  // The node that a fault of `kind` can add or remove now: `drawn`, or else the next that fits.
  // Nothing if none fits, or if another change is in progress.
  virtual std::optional<NodeId> fitting_node(FaultKind kind, NodeId drawn) const = 0;
  // Takes a step of the stage's fault. Returns false when the change is over.
  virtual bool continue_change(const Stage& stage) = 0;
  // How many changes of that kind are known to have happened.
  virtual uint64_t completed(FaultKind kind) const = 0;
};

constexpr bool is_member_change(FaultKind kind) {
  return kind == FaultKind::kAddServer || kind == FaultKind::kRemoveServer;
}

// Such a fault fails single requests, and leaves the servers as they are.
constexpr bool spoils_only_replies(FaultKind kind) {
  return kind == FaultKind::kLostReply || kind == FaultKind::kHttpError;
}

// The probe that reports ProgramFaults::missing_files.
inline constexpr char kNoFileMatchedProbe[] = "servers.no_file_matched";

// A `choice` event: the end of the faults has moved, by its value in nanoseconds.
inline constexpr std::string_view kProlongationEvent = "faults.prolonged";

class ProgramFaults {
 public:
  // How far a graceful stop or a rolling restart has come.
  struct Restart {
    enum class Phase { kWaiting, kStopping, kDown, kStarting };
    size_t target = 0;  // an index
    Phase phase = Phase::kWaiting;
    Time down_until{};
  };
  // A lost_reply or an http_error in effect.
  struct LinkFault {
    // Draws whether the fault strikes an exchange between these two nodes.
    bool strikes(NodeId one, NodeId other) {
      const bool is_on_link = (contains(fault.targets, one) && contains(fault.others, other)) ||
                              (contains(fault.others, one) && contains(fault.targets, other));
      if (!is_on_link) return false;
      bits = scramble(bits + 1);
      return static_cast<int64_t>(below(bits, 1000)) < fault.magnitude;
    }

    Fault fault;
    uint64_t bits = 0;  // scrambled for each exchange
  };

  // Null while the node is down.
  ServerControl* server(NodeId node) const {
    const auto found = servers.find(node);
    return found == servers.end() ? nullptr : found->second;
  }

  bool is_idle(NodeId node) const { return members != nullptr && members->is_idle(node); }

  std::map<NodeId, ServerControl*> servers;
  MemberChanges* members = nullptr;  // null until the first server has started
  // How often a fault found no file to strike, by its name and the reason. There is no event for
  // that, because a replay lacks the faults that did not begin.
  std::map<std::pair<std::string_view, std::string>, uint64_t> missing_files;
  std::vector<NodeId> leaders;  // the nodes that claim to lead, the latest last
  // By the ids of their faults.
  std::map<uint32_t, Restart> restarts;
  std::map<uint32_t, LinkFault> reply_losses;
  std::map<uint32_t, LinkFault> http_errors;
  const ClusterState* cluster = nullptr;
  FunctionFaults* functions = nullptr;  // null without faults.in_functions
  // By so much the faults end later than the scenario says. It grows while faults wait, and always
  // before the end that it moves.
  Duration prolongation{};
  Time latest_change = kStart;  // when a fault last began or ended, apart from those of replies
  uint64_t strikes_at_leader = 0;
  // Of the faults that waited for a failover: the longest wait that ended with one, and the limit
  // of the one that ended without.
  Duration longest_failover{};
  Duration vain_wait{};
  bool is_healed = false;
};

}  // namespace seedbed
