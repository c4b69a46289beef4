// Participant: a service in a choreographed saga. It receives other services' events, executes its
// own steps, and publishes the results. A step and its event are one transaction
// (protocols/parts/services).
//
//   Participant payment(env, {.name = "payment", .definition = order_saga(), .actions = actions,
//                             .bus = n1, .outside = provider});
//
// An event is acknowledged once it is durable in the inbox. Its reactions
// (core/reactions.h) run afterwards, and again after a crash; the request
// handler (protocols/parts/services/desk.h) skips those that are already done.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>

#include "protocols/choreography/choreography.pb.h"
#include "protocols/choreography/core/reactions.h"
#include "protocols/choreography/rules.h"
#include "protocols/parts/services/desk.h"
#include "protocols/parts/services/machine.h"
#include "protocols/parts/services/packed_store.h"
#include "protocols/parts/services/sequence.h"
#include "protocols/parts/services/transaction.h"
#include "protocols/parts/shop/definition.h"
#include "sim/core/hash_map.h"
#include "sim/core/wait.h"
#include "sim/world/process.h"

namespace seedbed::choreography {

struct ParticipantOptions {
  std::string name;
  saga::Definition definition;
  services::Actions actions;  // by step
  NodeId bus{};
  NodeId outside{};          // the external provider
  std::string expires = {};  // the step whose reservation expires; empty if none
  Duration expires_after{};
  uint64_t checkpoint_every = 48;  // records
  // Draws whether the service fails on a new event. Null if it never fails.
  std::function<bool()> fails = nullptr;
  Rules rules = Rules();
  int batch_events = 32;  // in one message to the bus
};

class Participant final : public Process {
 public:
  Participant(Env& env, ParticipantOptions options);

  void start() override;

 private:
  wire::Deliver::Response on_event(const wire::Deliver::Request& request);
  bool fails_with(const std::string& event);
  // Starts the steps and compensations that `news` triggers.
  void follow(const NewsView& news);
  // Starts the timer that limits a reservation, or the wait for one.
  void expire_later(const News& cause);
  // Restart the reactions and the timers that a crash has interrupted.
  void resume();
  void resume_timers();

  // These four functions block.
  void perform(const News& cause, const Deed& deed);
  void ask_outside(uint64_t post);
  void watch_expiry(const News& reservation);
  void keep_telling();

  // Commits the step or compensation `request` together with its event, which gets `number`.
  // Returns the request handler's answer.
  services::Answer commit(const services::Request& request, const std::string& why,
                          uint64_t number);
  void write(services::Transaction transaction, const std::optional<News>& news, uint64_t number);
  services::Request request_for(const News& cause, const Deed& deed) const;
  // Returns the event that reports `status` for `request`, or nothing if the request is still
  // pending.
  std::optional<News> news_of(const services::Request& request, services::Status status,
                              const std::string& why) const;
  // Blocks for the duration of a transaction's work. Returns the number for its event.
  uint64_t begin_transaction();
  void end_transaction(uint64_t number);
  bool is_pivot(const std::string& step) const;
  services::Status status(const std::string& key) const;

  Env& env_;
  ParticipantOptions options_;
  services::Rules service_rules_;
  machine::DurableMachine<services::PackedStore> machine_;
  services::Sequence sequence_;
  Signal committed_;                    // a transaction has committed or aborted
  Signal freed_;                        // rows have changed, so waiting steps may retry
  HashMap<std::string, bool> failing_;  // whether it fails on each event, in this incarnation
  std::set<std::string> waiting_;       // the keys of the steps that wait for reserved goods
};

}  // namespace seedbed::choreography
