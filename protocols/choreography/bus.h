// Bus: delivers published events to their subscribers, at least once, in any order and with delays.
// It keeps each event until the subscriber has acknowledged it as durable.
//
//   Bus bus(env, {.definition = order_saga(),
//                 .listeners = {{"payment", n3}, ...}, .all = "monitor"});
//
// After a subscriber has failed on an event three times, the delivery becomes a dead letter. The
// bus keeps it, but does not retry it until an operator has fixed the cause.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "protocols/choreography/choreography.pb.h"
#include "protocols/choreography/core/packed_letters.h"
#include "protocols/choreography/rules.h"
#include "protocols/parts/services/machine.h"
#include "protocols/parts/shop/definition.h"
#include "sim/world/process.h"

namespace seedbed::choreography {

// The directory of the bus's log.
inline constexpr std::string_view kBusDirectory = "bus";
// The operator's command that redelivers all dead letters.
inline constexpr std::string_view kReviveOrder = "write_off";

struct BusOptions {
  saga::Definition definition;              // determines the subscribers of each event
  std::map<std::string, NodeId> listeners;  // by name
  std::string all;                          // the subscriber that receives every event
  uint64_t checkpoint_every = 48;           // records
  Rules rules = Rules();
};

class Bus final : public Process {
 public:
  Bus(Env& env, BusOptions options);

  void start() override;
  void operate(std::string_view order, NodeId about) override;

 private:
  void take(const wire::Publish::Request& request);
  // Starts each pending delivery after `number`, except dead letters.
  void send_behind(uint64_t number);
  // Blocks until delivery `number` is acknowledged, or has become a dead letter.
  void deliver(uint64_t number);
  Result<wire::Deliver::Response> hand_over(const LetterView& letter);

  Env& env_;
  BusOptions options_;
  machine::DurableMachine<PackedLetters> machine_;
  bool operated_ = false;  // an operator has redelivered dead letters in this incarnation
};

}  // namespace seedbed::choreography
