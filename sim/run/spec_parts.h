// The usual parts of a ProtocolSpec, ready made.
//
//   ProtocolSpec spec = protocol_of<Server, Locker>("lease", "a leased lock");
//   spec.survives = minority_down;
//   add_workload(spec, "locks", "takes the lock", [](Env&, uint64_t) { return Operation{}; });
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "sim/run/protocol.h"
#include "sim/run/standard_checks.h"

namespace seedbed {

// A base for a Process or a Client, which keeps the two arguments of its constructor.
//
//   class Server final : public WithEnv<Process> { using WithEnv::WithEnv; ... };
template <class Interface>
class WithEnv : public Interface {
 public:
  WithEnv(Env& env, const Setup& setup) : env_(env), setup_(setup) {}

 protected:
  Env& env_;
  const Setup& setup_;
};

// A protocol whose two classes are constructed from `(Env& env, const Setup& setup)`. It has the
// check Progress.
template <class ServerClass, class ClientClass>
ProtocolSpec protocol_of(std::string name, std::string summary) {
  ProtocolSpec spec{.name = std::move(name), .summary = std::move(summary)};
  spec.make_process = [](Env& env, const Setup& setup) {
    return std::make_unique<ServerClass>(env, setup);
  };
  spec.make_client = [](Env& env, const Setup& setup) {
    return std::make_unique<ClientClass>(env, setup);
  };
  spec.checks = {standard_check("Progress")};
  return spec;
}

// For ProtocolSpec::survives: fewer than half of the servers may be down at once.
Tolerance minority_down(const Setup& setup);

// Adds a workload whose operations come from `next`. That gets the Env of the client, for random
// numbers, and the number of the operation, from 1.
void add_workload(ProtocolSpec& spec, std::string name, std::string meaning,
                  std::function<Operation(Env& env, uint64_t number)> next);

}  // namespace seedbed
