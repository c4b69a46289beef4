// Participant: a service that nobody asks. It hears what others have done, does its part, and tells
// them: what it changes, and the event that says so, are one transaction (protocols/services).
//
//   Participant payment(env, {.name = "payment", .definition = order_saga(), .actions = actions,
//                             .bus = n1, .outside = provider});
//
// An event is taken when it stands in the inbox. What follows from it (core/reactions.h) is done
// afterwards, and after a crash again: the desk (services/desk.h) knows what it has done.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "protocols/choreography/choreography.pb.h"
#include "protocols/choreography/core/reactions.h"
#include "protocols/choreography/rules.h"
#include "protocols/saga/definition.h"
#include "protocols/services/desk.h"
#include "protocols/services/keeper.h"
#include "protocols/services/packed_store.h"
#include "protocols/services/sequence.h"
#include "protocols/services/transaction.h"
#include "sim/core/hash_map.h"
#include "sim/core/wait.h"
#include "sim/world/process.h"

namespace seedbed::choreography {

struct ParticipantOptions {
  std::string name;
  saga::Definition definition;
  services::Actions actions;  // by step
  NodeId bus{};
  NodeId outside{};          // who does what is done outside
  std::string expires = {};  // a step that others wait for: not for ever
  Duration expires_after{};
  uint64_t checkpoint_every = 48;  // records
  // Whether it fails with an event this time; empty: never.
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
  // Begins to do what follows from the news.
  void follow(const NewsView& news);
  // Whoever has reserved something, or waits for it, does not do so for ever.
  void expire_later(const News& cause);
  // Goes on with whatever a crash has interrupted.
  void resume();
  void resume_timers();

  // These block.
  void perform(const News& cause, const Deed& deed);
  void ask_outside(uint64_t post);
  void watch_expiry(const News& reservation);
  void keep_telling();

  // One transaction: the deed, and the event that tells of it under that number. What the desk has
  // answered.
  services::Answer commit(const services::Request& request, const std::string& why,
                          uint64_t number);
  void write(services::Transaction transaction, const std::optional<News>& news, uint64_t number);
  services::Request request_for(const News& cause, const Deed& deed) const;
  // What there is to tell of a request that has come to that; nothing if it is not decided.
  std::optional<News> news_of(const services::Request& request, services::Status status,
                              const std::string& why) const;
  // Blocks as long as a transaction works. The number of its event.
  uint64_t begin_transaction();
  void end_transaction(uint64_t number);
  bool is_pivot(const std::string& step) const;
  services::Status status(const std::string& key) const;

  Env& env_;
  ParticipantOptions options_;
  services::Rules service_rules_;
  services::Keeper<services::PackedStore> keeper_;
  services::Sequence sequence_;
  Signal committed_;                    // or a number has come to nothing
  Signal freed_;                        // rows have changed: who had to wait may try again
  HashMap<std::string, bool> failing_;  // events with which it fails in this life
};

}  // namespace seedbed::choreography
