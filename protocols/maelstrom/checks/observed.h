// Observed: what went in and out of the programs in one run, by the world's own events. The checks
// of all workloads share one.
//
// It knows more than a client does: a request that was lost never arrived, and a reply that was
// lost still was an acknowledgement. So few outcomes are unknown, and bounds are tight.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocols/maelstrom/directory.h"
#include "protocols/maelstrom/maelstrom.pb.h"
#include "protocols/maelstrom/replies.h"
#include "sim/check/checker.h"

namespace seedbed::maelstrom {

// Of each node, its last event from which a chain of messages between servers and services leads
// here.
using Horizon = std::vector<EventIndex>;

// A request of a client that has reached a server.
struct Call {
  NodeId client{};
  std::string server;
  std::string type;
  Json request;
  Json reply;  // of the right shape, or an error; null: none was sent
  Fact arrived;
  Fact answered;
  bool is_final = false;           // a part of a final read
  bool heard = false;              // the client got the reply in time
  const Call* previous = nullptr;  // of the same operation
  Horizon horizon;                 // of the server when it answered

  bool ok() const { return !reply.is_null() && !is_error(reply); }
  bool may_have_happened() const { return !is_refusal(reply); }
  // It was acknowledged before the other arrived.
  bool precedes(const Call& other) const { return ok() && answered.event < other.arrived.event; }
  // Whether its server can have known of the other when it answered.
  bool may_know(const Call& other) const {
    return reply.is_null() || horizon[number(other.arrived.node)] >= other.arrived.event;
  }
};

// What a service has done (services/effects.h).
struct Effect {
  std::string service;
  std::string what;
  std::string subject;
  Fact fact;
};

// What a program did that ends a run or spoils a call.
struct Misdeed {
  wire::Breakdown::Kind kind{};
  Fact fact;
  std::string due;
};

// A time in which a node was down or paused.
struct Outage {
  Fact begin;
  Time end = Time::max();
};

class Observed {
 public:
  // Before the first event; `replies` must outlive it.
  void watch(Directory directory, const Replies& replies, size_t nodes);
  static EventKinds interests();
  // The same event again changes nothing.
  void follow(const TraceEvent& event);

  const Directory& directory() const { return directory_; }
  // In the order of their arrival; of that type, or all.
  std::vector<const Call*> calls(std::string_view type = {}) const;
  // Those of them that were acknowledged.
  std::vector<const Call*> acknowledged(std::string_view type) const;
  std::vector<const Call*> final_reads() const;
  const std::vector<Effect>& effects() const { return effects_; }
  const std::vector<Misdeed>& misdeeds() const { return misdeeds_; }
  const std::vector<Outage>& outages() const { return outages_; }
  const std::vector<Fact>& messages_between_servers() const { return between_servers_; }
  const std::vector<Fact>& durable_writes() const { return durable_writes_; }
  // For each of durable_writes(), the horizon of its node at that moment.
  const std::vector<Horizon>& horizons_of_writes() const { return horizons_of_writes_; }
  uint64_t starts() const { return starts_; }
  Time now() const { return now_; }
  // Whether the run came to its planned end, so that all work should be finished.
  bool completed() const { return completed_; }

 private:
  struct Asking {
    bool is_final = false;
    Call* latest = nullptr;
  };

  void sent(const TraceEvent& event, const wire::Message& message);
  void asked(const TraceEvent& event, Json request);
  void answered(const TraceEvent& event, Json reply);
  void received(const TraceEvent& event);
  void probed(const TraceEvent& event);
  void came_back(const TraceEvent& event);

  Directory directory_;
  const Replies* replies_ = nullptr;
  std::deque<Call> sent_;
  std::vector<const Call*> arrived_;
  std::map<uint64_t, Call*> by_message_;
  std::map<std::pair<NodeId, Json>, Call*> by_id_;
  std::map<NodeId, Asking> clients_;
  std::vector<Horizon> horizons_;        // by node
  std::map<uint64_t, Horizon> carried_;  // by message
  std::vector<Effect> effects_;
  std::vector<Misdeed> misdeeds_;
  std::vector<Outage> outages_;
  std::vector<Fact> between_servers_;
  std::vector<Fact> durable_writes_;
  std::vector<Horizon> horizons_of_writes_;
  uint64_t starts_ = 0;
  Time now_{};
  bool completed_ = false;
  EventIndex last_ = kNoEvent;
};

}  // namespace seedbed::maelstrom
