// Queue: keeps events until the consumer is done with them. It delivers each at least once: what
// was delivered and not acknowledged for some time is delivered again. Relays publish again what
// they have no answer for: while the queue has an event, it takes no copies of it.
#pragma once

#include <map>
#include <set>

#include "protocols/outbox/machine.h"
#include "protocols/outbox/rules.h"
#include "protocols/outbox/states.h"
#include "sim/world/process.h"

namespace seedbed::outbox {

class Queue final : public Process {
 public:
  Queue(Env& env, uint64_t checkpoint_every, Duration redeliver, Rules rules = Rules())
      : env_(env),
        machine_(env, kQueue, machine_options(checkpoint_every)),
        redeliver_(redeliver),
        rules_(rules) {}

  void start() override;

 private:
  void take(const Event& event);
  void drop(uint64_t number);
  wire::Pull::Response pull(size_t most);

  Env& env_;
  machine::DurableMachine<QueueState> machine_;
  Duration redeliver_;
  Rules rules_;
  std::set<EventId> waiting_;               // events that it has
  std::map<uint64_t, NodeTime> delivered_;  // last, by number
};

}  // namespace seedbed::outbox
