// Server: the process around the orchestrator (core/orchestrator.h). It writes to the log what that
// decides, asks services until they answer, and tells clients what became of their sagas.
//
//   Server server(env, {.definition = order, .services = {{"inventory", n2}, ...}}, journal);
//
// The log is a journal: on its own disk, or that of a group. Then whoever leads the group carries
// on, under a new token. One that was paused may believe for a while that it still leads: services
// refuse its token, and it ends itself.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "protocols/journal/journal.h"
#include "protocols/saga/core/orchestrator.h"
#include "protocols/saga/definition.h"
#include "protocols/saga/rules.h"
#include "protocols/saga/saga.pb.h"
#include "protocols/services/service.h"
#include "sim/world/process.h"

namespace seedbed::saga {

// What an operator says: whatever he was called for is settled by hand.
inline constexpr std::string_view kWriteOffOrder = "write_off";

// Which service does a part of a saga, where that depends on what the saga is about: "the payer's
// branch".
using Who = std::function<std::string(const std::string& part, const std::string& input)>;

struct ServerOptions {
  Definition definition;                   // of the sagas that begin from now on
  std::map<std::string, NodeId> services;  // by name
  Who who = nullptr;                       // empty: each step has the name of a service
  Duration deadline = 2s;                  // then a saga turns back, if it still can
  Duration operator_after = 2500ms;  // an operator is called for what must succeed and does not
  uint64_t checkpoint_every = 48;    // records
  Rules rules = Rules();
  // Describes its state for the check Recovered. Not for a group's journal: there, a position that
  // was never committed may hold other records later.
  bool reports_state = false;
};

class Server final : public Process {
 public:
  Server(Env& env, ServerOptions options, std::unique_ptr<journal::Journal> journal);

  void start() override;
  void operate(std::string_view order, NodeId about) override;

 private:
  Result<wire::Order::Response> on_order(const wire::Order::Request& request);
  // Appends the records, and has the services asked once they are durable.
  void carry_out(const Effects& effects);
  // These block. Until the service has answered, or need not be asked any more:
  void ask(const Ask& ask);
  services::Request request_for(const Ask& ask, uint64_t attempt) const;
  NodeId service_for(const Ask& ask) const;
  // True if that was an answer that decides.
  bool take_in(const Ask& ask, const Result<services::wire::Perform::Response>& response);
  void watch_deadline(const SagaId& id);
  void report_state();

  Env& env_;
  ServerOptions options_;
  std::unique_ptr<journal::Journal> journal_;
  Orchestrator orchestrator_;
  Signal changed_;
  journal::Place position_ = 0;  // of the last record that orchestrator_ has applied
};

}  // namespace seedbed::saga
