// The parts of a spec that all orchestrated sagas share: processes configured by a scenario's
// options, and the fields that do not depend on the application.
//
//   ProtocolSpec spec = orchestrated("trips", "a seat, a room, and the money for both");
//   spec.make_process = [](Env& env, const Setup& setup) { ... make_orchestrator(...) ... };
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "protocols/parts/services/desk.h"
#include "protocols/parts/shop/definition.h"
#include "protocols/parts/shop/places.h"
#include "protocols/saga/mutants.h"
#include "protocols/saga/saga.pb.h"
#include "protocols/saga/server.h"
#include "protocols/saga/spec_parts.h"
#include "sim/run/protocol.h"

namespace seedbed::saga {

const wire::Options& options_of(const Setup& setup);
Mutant mutant_of(const Setup& setup);

// Creates the orchestrator, or one member of its Raft group.
std::unique_ptr<Process> make_orchestrator(Env& env, const Setup& setup, const Places& places,
                                           const Definition& saga, const Who& who = nullptr);
// Creates a service. `outside` is its external provider, if it has one.
std::unique_ptr<Process> make_service(Env& env, const Setup& setup, services::Actions actions,
                                      NodeId outside = kWorld);

// Returns a spec without processes, clients, checks and guarantees, which the application adds.
ProtocolSpec orchestrated(std::string name, std::string summary);

// Sets what depends on where the servers are: `survives`, `needs_server` and `objects_to`. Beside
// the orchestrators, a scenario needs `services(setup)` servers.
void assign_roles(ProtocolSpec& spec, const std::function<Places(const Setup& setup)>& places_for,
                  const std::function<size_t(const Setup& setup)>& services);

// SameAnswer, AnswerLogged, TimeoutsFire, Escalation, Recovered, and Raft's checks of the
// orchestrators' group.
std::vector<CheckSpec> checks_of_servers(const DisksOf& disks_of);

}  // namespace seedbed::saga
