// Endpoint: Maelstrom's protocol for C++ that runs inside the simulator, over Env. Clients and
// services are made of it, and so is a node of your own that is built as a shared object:
//
//   extern "C" void seedbed_node(Endpoint& node) {
//     node.on("echo", [](const Request& request) { return Json{{"echo", request.body["echo"]}}; });
//     node.run();
//   }
//
// That function is called at each start of each node. Its local variables are the node's memory;
// a global variable would be shared by all nodes, and survive their crashes.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "protocols/maelstrom/body.h"
#include "protocols/maelstrom/directory.h"
#include "sim/core/future.h"
#include "sim/world/process.h"

namespace seedbed::maelstrom {

struct Request {
  std::string src;
  Json body;
};

class Endpoint final : public Process {
 public:
  using Main = std::function<void(Endpoint& node)>;
  // Returns the reply, which needs no type if that is the request's with "_ok"; null: no reply.
  using Handler = std::function<Json(const Request& request)>;

  // As a process, it runs `main`.
  Endpoint(Env& env, Directory directory, Main main = nullptr);
  void start() override { main_(*this); }

  Env& env() { return env_; }
  std::string id() const { return directory_.name(env_.self()); }
  const std::vector<std::string>& node_ids() const { return directory_.servers(); }

  // Each request is handled on a fiber of its own, which may block.
  void on(const std::string& type, Handler handler);
  // Blocks for good, and serves requests. Those that came before it are lost.
  void run();
  // The same for a service: it ignores the network's duplicates, and refuses malformed requests.
  void run_as_service();

  void send(const std::string& dest, const Json& body);
  // Blocks until the reply comes; after `timeout` that is the error kTimeout.
  Json call(const std::string& dest, Json body, Duration timeout);

 private:
  void receive(NodeId from, Json body);
  Json answer(const Request& request);

  Env& env_;
  Directory directory_;
  Main main_;
  std::map<std::string, Handler> handlers_;
  std::map<Json, Promise<Json>> calls_;  // by msg_id
  bool serves_ = false;
  bool is_service_ = false;
  std::set<std::pair<NodeId, uint64_t>> serials_seen_;
  uint64_t next_id_;
  uint64_t next_serial_;
};

}  // namespace seedbed::maelstrom
