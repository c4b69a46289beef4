// Monitor: a passive subscriber to all events. It answers customers' queries about their orders,
// and reports orders that are stuck.
//
//   Monitor monitor(env, {.definition = order_saga(), .stuck_after = 1500ms});
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "protocols/choreography/choreography.pb.h"
#include "protocols/choreography/core/news.h"
#include "protocols/choreography/rules.h"
#include "protocols/parts/services/machine.h"
#include "protocols/parts/services/packed_store.h"
#include "protocols/parts/services/transaction.h"
#include "protocols/parts/shop/definition.h"
#include "sim/core/wait.h"
#include "sim/world/process.h"

namespace seedbed::choreography {

struct MonitorOptions {
  saga::Definition definition;
  Duration stuck_after{};          // the time without events after which an order is stuck
  uint64_t checkpoint_every = 48;  // records
  Rules rules = Rules();
};

class Monitor final : public Process {
 public:
  Monitor(Env& env, MonitorOptions options);

  void start() override;

 private:
  // An order that has not ended.
  struct Watched {
    NodeTime last{};  // when its last event arrived
    bool stuck = false;
  };

  void hear(const NewsView& news);
  // Returns the outcome of `order`. Blocks briefly if the order is not decided yet.
  wire::Ask::Response answer(const std::string& order);
  wire::Ask::Response fate_of(const std::string& order) const;
  void watch(std::string_view order);
  void keep_watching();

  Env& env_;
  MonitorOptions options_;
  machine::DurableMachine<services::PackedStore> machine_;
  Signal heard_;
  std::map<std::string, Watched> open_;
  // Counts the refusals, completed pivots and stuck orders. Nothing else ends FATE_OPEN.
  uint64_t decisions_ = 0;
};

}  // namespace seedbed::choreography
