// Consumer: acts on events. Its inbox remembers on which it has, in the same record as the act
// itself, so that an event that is delivered again is acted on once.
#pragma once

#include "protocols/outbox/machine.h"
#include "protocols/outbox/rules.h"
#include "protocols/outbox/states.h"
#include "sim/world/process.h"

namespace seedbed::outbox {

struct ConsumerOptions {
  NodeId queue{};
  Duration poll = 40ms;
  uint64_t checkpoint_every = 64;
  Rules rules;
  uint32_t batch_events = 16;  // fetched at once
  Duration extra_time{};       // for each call, on a slow network or slow disks
};

class Consumer final : public Process {
 public:
  Consumer(Env& env, const ConsumerOptions& options)
      : env_(env),
        options_(options),
        machine_(env, kConsumer, machine_options(options.checkpoint_every)) {}

  void start() override;

 private:
  void act_on(const Event& event);

  Env& env_;
  ConsumerOptions options_;
  machine::DurableMachine<ConsumerState> machine_;
};

}  // namespace seedbed::outbox
