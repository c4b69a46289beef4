// RaftClient: speaks to a Raft cluster for one client machine, within one session (§6.3).
//
// An operation repeated under the same number is executed at most once, so operations of unknown
// outcome may be attempted again.
//
// A get may go beside the log, as a query (§6.4): it changes nothing, so it needs no session and
// may be asked of anybody again and again.
//
// Once an operation has been sent, its outcome is ok or info, never fail. A refusal proves little:
// the network may have made a copy of the request, which arrives when that server leads. And an
// expired session does not tell what an earlier attempt has done; in a new session nobody would
// know the operation again, so it is not sent a second time.
#pragma once

#include <optional>
#include <vector>

#include "protocols/raft/client/connection.h"
#include "protocols/raft/client/session.h"
#include "protocols/raft/raft.pb.h"
#include "sim/workload/client.h"
#include "sim/world/env.h"

namespace seedbed::raft {

struct RaftClientOptions {
  Duration timeout = 400ms;  // of one attempt, in which the client may ask several servers
  wire::Reads reads = wire::READS_LOG;
  // How long a client is silent before it tells that it is still there; 0: it never does.
  Duration keep_alive{};
};

class RaftClient final : public Client {
 public:
  RaftClient(Env& env, std::vector<NodeId> servers, RaftClientOptions options);

  Response attempt(const Operation& what, uint64_t operation) override;
  bool retries_are_safe() const override { return true; }
  void ask_first(NodeId server, uint64_t) override { first_server_ = server; }

 private:
  // Blocks. The session to ask in; 0: none by the deadline.
  uint64_t open_session(NodeTime deadline);
  Response query(const std::string& key, bool anywhere, NodeTime deadline);

  void direct_to_first_server();

  Env& env_;
  RaftClientOptions options_;
  Connection connection_;
  ClientSession session_;
  uint64_t last_session_ = 0;  // 0: none yet
  uint64_t last_sent_ = 0;     // operation
  // Earlier ones were sent in another session, and must not be sent in this one.
  uint64_t first_in_session_ = 0;
  std::optional<NodeId> first_server_;  // until the operation has been sent
};

}  // namespace seedbed::raft
