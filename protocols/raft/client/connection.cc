#include "protocols/raft/client/connection.h"

#include <algorithm>
#include <utility>

namespace seedbed::raft {
namespace {

constexpr Site kFirstServer("raft.client.first_server", ChoiceClass::kAmbient);
constexpr Site kAnyServer("raft.client.any_server", ChoiceClass::kAmbient);
constexpr Site kWayOfQuery("raft.client.way_of_query", ChoiceClass::kAmbient);
// Between two servers that do not know who leads.
constexpr Duration kPause = 10ms;

}  // namespace

Connection::Connection(Env& env, std::vector<NodeId> servers, Duration timeout)
    : env_(env),
      servers_(std::move(servers)),
      timeout_(timeout),
      believed_leader_(env.random(kFirstServer, servers_.size())) {}

wire::Reads Connection::way_of_query(wire::Reads reads) {
  constexpr uint64_t kWays = 3;  // beside READS_MIXED, which is none
  return reads == wire::READS_MIXED ? wire::Reads(env_.random(kWayOfQuery, kWays)) : reads;
}

std::optional<wire::ClientCommand::Response> Connection::execute(const Command& command,
                                                                 NodeTime deadline) {
  wire::ClientCommand::Request request;
  request.set_command(encode(command));
  for (Duration left = timeout_; left > Duration::zero(); left = deadline - env_.now()) {
    const NodeId asked = server();
    auto answer = env_.call<wire::ClientCommand>(asked, request, std::min(left, timeout_));
    if (answer && answer->reply() == wire::REPLY_EXECUTED) return *std::move(answer);
    // Another fiber may have found the leader meanwhile. A late timeout must not leave it again.
    if (!answer && server() != asked) continue;
    if (!look_elsewhere(answer ? answer->leader() : 0)) env_.sleep(kPause);
  }
  return std::nullopt;
}

std::optional<wire::ClientQuery::Response> Connection::query(const std::string& key, bool anywhere,
                                                             NodeTime deadline) {
  wire::ClientQuery::Request request;
  request.set_key(key);
  if (anywhere) believed_leader_ = env_.random(kAnyServer, servers_.size());
  for (Duration left = timeout_; left > Duration::zero(); left = deadline - env_.now()) {
    auto answer = env_.call<wire::ClientQuery>(server(), request, std::min(left, timeout_));
    if (answer && answer->reply() == wire::REPLY_EXECUTED) return *std::move(answer);
    if (!look_elsewhere(answer && !anywhere ? answer->leader() : 0)) env_.sleep(kPause);
  }
  return std::nullopt;
}

bool Connection::look_elsewhere(uint32_t hint) {
  const auto known = std::find(servers_.begin(), servers_.end(), NodeId{hint});
  if (known != servers_.end() && *known != server()) {
    believed_leader_ = static_cast<size_t>(known - servers_.begin());
    return true;
  }
  believed_leader_ = (believed_leader_ + 1) % servers_.size();
  return false;
}

}  // namespace seedbed::raft
