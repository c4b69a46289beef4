// Service: a server that executes steps of a workflow across several services. It
// commits locally: the changed rows, the answer and any request to an external provider
// become durable together (packed_store.h). Callers retry until they get an answer.
//
//   Service payment(env, {.actions = actions, .outside = provider});
//   payment.start();
#pragma once

#include <functional>

#include "protocols/parts/services/desk.h"
#include "protocols/parts/services/machine.h"
#include "protocols/parts/services/packed_store.h"
#include "protocols/parts/services/rules.h"
#include "protocols/parts/services/services.pb.h"
#include "sim/world/process.h"

namespace seedbed::services {

// The directory of the log on a service's disk.
inline constexpr std::string_view kDirectory = "service";

struct ServiceOptions {
  Actions actions;
  NodeId outside{};                // the external provider; kWorld if no action needs one
  uint64_t checkpoint_every = 48;  // records
  Rules rules = Rules();
  // Called before each answer, and may block. If it returns false, the answer is dropped. If it is
  // null, every answer is sent.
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
  // Blocks until the provider has answered the outbox entry `post`, and commits the result.
  void deliver(uint64_t post);

  Env& env_;
  ServiceOptions options_;
  machine::DurableMachine<PackedStore> machine_;
};

// Conversions from and to messages.
Request from_wire(const wire::Perform::Request& message);
wire::Perform::Request to_wire(const Request& request);
// Returns nothing if the reply is REPLY_UNKNOWN.
std::optional<Answer> from_wire(const wire::Perform::Response& message);

}  // namespace seedbed::services
