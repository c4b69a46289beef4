// Controller: one member of the Raft group that replicates the Cluster. The group's leader keeps
// the sessions of brokers and consumers, and is also the coordinator of all consumer groups.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "protocols/event_log/change_signal.h"
#include "protocols/event_log/core/cluster.h"
#include "protocols/parts/machine/field_text.h"
#include "protocols/parts/replicated/state_machine.h"
#include "sim/world/env.h"

namespace seedbed::event_log {

class Controller {
 public:
  // `config` must outlive the controller.
  Controller(Env& env, const Config& config, raft::GroupOptions group);

  // Starts its handlers and fibers.
  void start();

 private:
  struct State {
    Env* env;
    Cluster cluster;

    bool apply(std::string_view bytes);
    std::string bytes() const { return cluster.metadata().SerializeAsString(); }
    bool restore(std::string_view bytes) { return cluster.restore(bytes); }
    uint64_t fingerprint() const { return hash_bytes(bytes()); }
    services::FieldList fields() const {
      return {{"the metadata", services::one_line_text(cluster.metadata())}};
    }
  };

  // All four block.
  wire::BrokerHeartbeat::Response handle(NodeId from,
                                         const wire::BrokerHeartbeat::Request& request);
  wire::AlterPartition::Response handle(NodeId from, const wire::AlterPartition::Request& request);
  wire::GroupHeartbeat::Response handle(NodeId from, const wire::GroupHeartbeat::Request& request);
  wire::CommitOffsets::Response handle(NodeId from, const wire::CommitOffsets::Request& request);
  template <class Rpc>
  void serve();
  template <class Response>
  Response respond(bool served) const;

  [[noreturn]] void watch_sessions();
  void expire_sessions(NodeTime leading_since);
  const Cluster& cluster() const { return machine_.state().cluster; }

  Env& env_;
  const Config& config_;
  ChangeSignal changed_;
  replicated::StateMachine<State> machine_;
  // The last heartbeats that this member received.
  std::map<uint32_t, NodeTime> brokers_seen_;
  std::map<std::pair<std::string, uint32_t>, NodeTime> consumers_seen_;
};

}  // namespace seedbed::event_log
