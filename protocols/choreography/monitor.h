// Monitor: hears everything, and does nothing. Customers ask it what has become of their orders;
// it finds the orders that are stuck, and says so.
//
//   Monitor monitor(env, {.definition = order_saga(), .stuck_after = 1500ms});
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "protocols/choreography/choreography.pb.h"
#include "protocols/choreography/core/news.h"
#include "protocols/choreography/rules.h"
#include "protocols/saga/definition.h"
#include "protocols/services/keeper.h"
#include "protocols/services/packed_store.h"
#include "protocols/services/transaction.h"
#include "sim/core/wait.h"
#include "sim/world/process.h"

namespace seedbed::choreography {

struct MonitorOptions {
  saga::Definition definition;
  Duration stuck_after{};          // without news of it
  uint64_t checkpoint_every = 48;  // records
  Rules rules = Rules();
};

class Monitor final : public Process {
 public:
  Monitor(Env& env, MonitorOptions options);

  void start() override;

 private:
  // An order that is not over.
  struct Watched {
    NodeTime last{};  // news
    bool stuck = false;
  };

  void hear(const NewsView& news);
  // Blocks for a moment, if nothing is certain yet.
  wire::Ask::Response answer(const std::string& order);
  wire::Ask::Response fate_of(const std::string& order) const;
  void watch(std::string_view order);
  void keep_watching();

  Env& env_;
  MonitorOptions options_;
  services::Keeper<services::PackedStore> keeper_;
  Signal heard_;
  std::map<std::string, Watched> open_;
};

}  // namespace seedbed::choreography
