// Connection: how one client machine finds the server that answers. It asks who it believes leads,
// follows hints, and otherwise tries one server after the other.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "protocols/parts/calls/leader.h"
#include "protocols/raft/kv/command.h"
#include "protocols/raft/kv/kv.h"
#include "protocols/raft/raft.pb.h"
#include "sim/world/env.h"

namespace seedbed::raft {

class Connection {
 public:
  // `timeout`: of an attempt, and the longest that it waits for one answer.
  Connection(Env& env, std::vector<NodeId> servers, Duration timeout);

  // Which way the next query goes: that one, or one of all if they are mixed.
  wire::Reads way_of_query(wire::Reads reads);

  // The next command or query goes to that server first.
  void ask_first(NodeId server);

  // All block, and ask at least once. Nothing if the time is over first.
  //
  // Until the command has been executed.
  std::optional<wire::ClientCommand::Response> execute(const Command& command, NodeTime deadline);
  // Until the query has been answered. `anywhere`: by any server.
  std::optional<wire::ClientQuery::Response> query(const std::string& key, bool anywhere,
                                                   NodeTime deadline);
  // Until the leader has answered with KvStateMachine::scan(). `limit` must not be 0.
  std::optional<KvRows> scan(const std::string& first, uint32_t limit, NodeTime deadline);

 private:
  std::optional<wire::ClientQuery::Response> ask(const wire::ClientQuery::Request& request,
                                                 bool anywhere, NodeTime deadline);

  Env& env_;
  calls::PresumedLeader leader_;
  Duration timeout_;
  bool is_directed_ = false;  // by ask_first()
};

}  // namespace seedbed::raft
