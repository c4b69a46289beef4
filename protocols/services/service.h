// Service: a server that does its part of work that goes through several of them. It commits
// locally: what it does, what it answers, and what somebody outside must yet be asked become
// durable together (store.h), and whoever has no answer asks again.
//
//   Service payment(env, {.actions = actions, .outside = provider});
//   payment.start();
#pragma once

#include <functional>

#include "protocols/services/desk.h"
#include "protocols/services/keeper.h"
#include "protocols/services/packed_store.h"
#include "protocols/services/rules.h"
#include "protocols/services/services.pb.h"
#include "protocols/services/store.h"
#include "sim/world/process.h"

namespace seedbed::services {

// The directory of the log on a service's disk.
inline constexpr std::string_view kDirectory = "service";

struct ServiceOptions {
  Actions actions;
  NodeId outside{};                // who does what is done outside; kWorld: nobody needs him
  uint64_t checkpoint_every = 48;  // records
  Rules rules = Rules();
  // Asked before each answer, and may block: false if there is to be none. Empty: it always
  // answers.
  std::function<bool()> answers = nullptr;
};

class Service final : public Process {
 public:
  Service(Env& env, ServiceOptions options);

  void start() override;

 private:
  Result<wire::Perform::Response> on_perform(const wire::Perform::Request& request);
  wire::Read::Response on_read(const wire::Read::Request& request);
  void commit(const Transaction& transaction);
  // Blocks until somebody outside has answered the post.
  void deliver(uint64_t post);

  Env& env_;
  ServiceOptions options_;
  Keeper<PackedStore> keeper_;
};

// To and from messages.
Request from_wire(const wire::Perform::Request& message);
wire::Perform::Request to_wire(const Request& request);
// Only of answers that decide something, or say that it is too early.
std::optional<Answer> from_wire(const wire::Perform::Response& message);

}  // namespace seedbed::services
