// Bus: brings what services tell to those who listen: at least once, in any order, and late. It
// keeps each event until whoever listens has it on his disk.
//
//   Bus bus(env, {.definition = order_saga(),
//                 .listeners = {{"payment", n3}, ...}, .all = "monitor"});
//
// Who fails with an event three times gets it no more: that is a dead letter, until an operator
// has seen to it that it can be taken.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "protocols/choreography/choreography.pb.h"
#include "protocols/choreography/core/letters.h"
#include "protocols/choreography/rules.h"
#include "protocols/saga/definition.h"
#include "protocols/services/keeper.h"
#include "sim/world/process.h"

namespace seedbed::choreography {

// The directory of its log.
inline constexpr std::string_view kBusDirectory = "bus";
// What an operator says: what is dead can be delivered now.
inline constexpr std::string_view kReviveOrder = "write_off";

struct BusOptions {
  saga::Definition definition;              // says who needs what
  std::map<std::string, NodeId> listeners;  // by name
  std::string all;                          // who listens to everything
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
  // Has each letter behind that number delivered.
  void send_behind(uint64_t number);
  // Blocks until the letter is delivered, or dead.
  void deliver(uint64_t number);
  Result<wire::Deliver::Response> hand_over(const LetterView& letter);

  Env& env_;
  BusOptions options_;
  services::Keeper<PackedLetters> keeper_;
  bool operated_ = false;  // an operator has revived letters since the start
};

}  // namespace seedbed::choreography
