// Server: the process that runs the orchestrator (core/orchestrator.h). It logs the orchestrator's
// records, retries requests to services until they are answered, and reports outcomes to clients.
//
//   Server server(env, {.definition = order, .services = {{"inventory", n2}, ...}}, journal);
//
// The log is a journal, on the local disk or in a Raft group. In a group, each new leader continues
// the sagas under a greater fencing token. A deposed leader may not know that it was replaced; it
// exits when a service refuses its token.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "protocols/parts/machine/machine_log.h"
#include "protocols/parts/services/service.h"
#include "protocols/parts/shop/definition.h"
#include "protocols/saga/core/orchestrator.h"
#include "protocols/saga/rules.h"
#include "protocols/saga/saga.pb.h"
#include "sim/world/process.h"
#include "sim/world/shown_state.h"

namespace seedbed::saga {

// The operator's command that marks all escalated steps as resolved manually.
inline constexpr std::string_view kWriteOffOrder = "write_off";

// Maps a step's role, such as "the payer's branch", to the name of a service, given the saga's
// input.
using Who = std::function<std::string(const std::string& part, const std::string& input)>;

struct ServerOptions {
  Definition definition;                   // for new sagas
  std::map<std::string, NodeId> services;  // by name
  Who who = nullptr;                       // null if each step names its service directly
  Duration deadline = 2s;                  // then a saga is aborted, if it still can be
  Duration operator_after = 2500ms;        // then a request that must succeed is escalated
  uint64_t checkpoint_every = 48;          // records
  Rules rules = Rules();
  // True if the server describes its state for the check Recovered. Leave it false for a replicated
  // journal, where an uncommitted position may later hold a different record.
  bool reports_state = false;
};

class Server final : public Process {
 public:
  Server(Env& env, ServerOptions options, std::unique_ptr<journal::Journal> journal);

  void start() override;
  // kTimeOut expires the next deadline of a saga that can still be aborted.
  void operate(std::string_view order, NodeId about) override;

 private:
  Result<wire::Order::Response> on_order(const wire::Order::Request& request);
  // Appends the records of `effects`, and sends its requests once the records are durable.
  void carry_out(const Effects& effects);
  // Blocks. Retries `ask` until the service answers or the request is no longer pending.
  void ask(const Ask& ask);
  services::wire::Perform::Request request_for(const Ask& ask, uint64_t attempt) const;
  NodeId service_for(const Ask& ask) const;
  // Passes `response` to the orchestrator. Returns true if it is final, false if a retry is needed.
  bool take_in(const Ask& ask, const Result<services::wire::Perform::Response>& response);
  // Blocks until the deadline of the saga `id`, and then aborts the saga if that is still possible.
  void watch_deadline(const SagaId& id);
  void expire(const SagaId& id);
  // The saga with the earliest deadline, of those that can still be aborted.
  std::optional<SagaId> next_to_expire() const;
  void show_timer();
  bool rebuild(const journal::JournalContents& contents);
  void describe(StateFields& fields) const;

  Env& env_;
  ServerOptions options_;
  machine::MachineLog log_;
  Orchestrator orchestrator_;
  std::map<SagaId, Saga> shown_sagas_;  // as last reported to the page's picture
  std::map<SagaId, RunningTimer> deadlines_;
  ShownTimer timer_{env_};
};

}  // namespace seedbed::saga
