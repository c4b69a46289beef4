// RpcClient: a client of Maelstrom. It talks to one server, and has one request open at a time.
#pragma once

#include <cstdint>
#include <stdexcept>
#include <string>
#include <utility>

#include "protocols/maelstrom/harness/edn.h"
#include "protocols/maelstrom/harness/net.h"
#include "protocols/maelstrom/replies.h"
#include "protocols/maelstrom/requests.h"

namespace seedbed::maelstrom::harness {

inline constexpr Duration kRpcTimeout = 5s;

// A request got no valid acknowledgement. what() is a sentence that names the server.
class RpcFailure : public std::runtime_error {
 public:
  enum class Kind { kRefused, kIndefinite, kMalformed };

  RpcFailure(Kind kind, Edn error, const std::string& what)
      : std::runtime_error(what), kind_(kind), error_(std::move(error)) {}
  Kind kind() const { return kind_; }
  // The `:error` of the history.
  const Edn& error() const { return error_; }

 private:
  Kind kind_;
  Edn error_;
};

// The failure for a reply that breaks the workload's schema.
RpcFailure malformed_reply(const std::string& what);

class RpcClient {
 public:
  // `replies` has the shapes of the workload's replies. Unlike in a scenario, a reply may have no
  // other fields.
  RpcClient(Env& env, Net& net, std::string server, const Replies& replies);
  ~RpcClient() { net_.close_client(name_); }
  RpcClient(const RpcClient&) = delete;
  RpcClient& operator=(const RpcClient&) = delete;

  // Blocks. Returns the acknowledgement, or throws RpcFailure.
  Json call(const ClientRequest& request, Duration timeout = kRpcTimeout);
  // Blocks. Like call(), but returns only the result in the acknowledgement.
  Json result_of(const ClientRequest& request, Duration timeout = kRpcTimeout);

  // The two halves of call(), for requests to several servers at once.
  void send(const std::string& type, Json fields);
  Json await_reply(Duration timeout);
  // Like send(), for the `init` that the server's host sends in this client's name.
  void adopt_init(Json fields);

  const std::string& name() const { return name_; }

  // State of the workload that is lost when this client is replaced.
  Json& memory() { return memory_; }

 private:
  void begin(const std::string& type, Json fields);
  void require_shape(const Json& reply) const;

  Env& env_;
  Net& net_;
  std::string server_;
  const Replies& replies_;
  Net::Inbox inbox_;
  std::string name_;
  Json request_;
  NodeTime sent_at_{};
  Json memory_ = Json::object();
};

}  // namespace seedbed::maelstrom::harness
