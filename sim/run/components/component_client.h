// ComponentClient: how a server uses another component, through the client of that component's
// protocol. The scenario says which: component { name: "shop" uses: "store" ... }.
//
//   ComponentClient store(env, setup);
//   const Response stored = store.perform(Operation::put("cart", "apples"));  // Blocks.
//
// Each operation enters the history of the used component, whose checks judge it.
#pragma once

#include <cstddef>
#include <memory>

#include "sim/core/wait.h"
#include "sim/run/protocol.h"

namespace seedbed {

// A process makes at most one for each component that it uses.
class ComponentClient {
 public:
  // A client of the component at position `used` in this component's `uses`.
  ComponentClient(Env& env, const Setup& setup, size_t used = 0);

  // Blocks. Executes the operation, with as many attempts as the used component's workload allows.
  // The outcome is info if any attempt may have taken effect and none succeeded. Calls from several
  // fibers take turns, since a client is one session.
  Response perform(const Operation& operation);

 private:
  Response attempt_until_known(const Operation& operation, uint64_t number);

  const Component& component_;
  Env& env_;  // of the used component, on this node
  std::unique_ptr<Client> client_;
  bool busy_ = false;
  Signal idle_;
};

}  // namespace seedbed
