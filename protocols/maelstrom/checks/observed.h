// Observed: the requests and replies of one run, taken from the simulator's own events. The checks
// of all workloads share one instance.
//
// It has more information than a client's history: a lost request never arrived, and a lost reply
// still counts as an acknowledgement. Few outcomes are therefore unknown, and bounds are tight.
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

// A vector clock: for each node, its last event that happened before this point, through messages
// between servers and services.
using Horizon = std::vector<EventIndex>;

// A request of a client that has reached a server.
struct Call {
  NodeId client{};
  std::string server;
  std::string type;
  Json request;
  Json reply;  // a valid reply or an error; null if none was sent
  Fact arrived;
  Fact answered;
  bool is_final = false;           // part of a final read
  bool heard = false;              // the client got the reply in time
  const Call* previous = nullptr;  // the previous call of the same operation
  Horizon horizon;                 // the server's vector clock when it answered
  std::vector<Fact> copies;        // the further arrivals of a message that the network duplicated

  bool ok() const { return !reply.is_null() && !is_error(reply); }
  bool may_have_happened() const { return !is_refusal(reply); }
  // True if this call was acknowledged before `other` arrived.
  bool precedes(const Call& other) const { return ok() && answered.event < other.arrived.event; }
  // True if the arrival of `other` happened before this call's reply, or if there was no reply.
  bool may_know(const Call& other) const {
    return reply.is_null() || horizon[number(other.arrived.node)] >= other.arrived.event;
  }
};

// An action of a service (services/effects.h).
struct Effect {
  std::string service;
  std::string what;
  std::string subject;
  Fact fact;
};

// A failure or protocol violation of a program, which ends the run or invalidates a call.
struct Misdeed {
  wire::Breakdown::Kind kind{};
  Fact fact;
  std::string due;
  Cause cause = Cause::kBadOutput;
  std::string command = {};  // of a program that has a role
};

// An interval in which a node was down or paused.
struct Outage {
  Fact begin;
  Time end = Time::max();
};

class Observed {
 public:
  // Call this before the first event. `replies` must outlive this object.
  void watch(Directory directory, const Replies& replies, size_t nodes);
  static EventKinds interests();
  // Processes `event`, unless it is the same as in the previous call.
  void follow(const TraceEvent& event);

  const Directory& directory() const { return directory_; }
  // The calls of `type`, or all calls if it is empty, in order of arrival.
  std::vector<const Call*> calls(std::string_view type = {}) const;
  // Like calls(), but only the acknowledged ones.
  std::vector<const Call*> acknowledged(std::string_view type) const;
  std::vector<const Call*> final_reads() const;
  // The first call of each type of request that never got a result: an acknowledgement, or the
  // error that a key is absent or holds another value.
  std::vector<const Call*> never_served() const;
  const std::vector<Effect>& effects() const { return effects_; }
  const std::vector<Misdeed>& misdeeds() const { return misdeeds_; }
  const std::vector<Outage>& outages() const { return outages_; }
  const std::vector<Fact>& messages_between_servers() const { return between_servers_; }
  const std::vector<Fact>& durable_writes() const { return durable_writes_; }
  // For each of durable_writes(), the horizon of its node at that moment.
  const std::vector<Horizon>& horizons_of_writes() const { return horizons_of_writes_; }
  uint64_t starts() const { return starts_; }
  Time now() const { return now_; }
  // True if the run reached its planned end, so that all work should be finished.
  bool completed() const { return completed_; }

 private:
  struct ClientState {
    bool is_final = false;
    Call* latest = nullptr;
  };

  void sent(const TraceEvent& event, const wire::Message& message);
  void asked(const TraceEvent& event, Json request);
  void answered(const TraceEvent& event, Json reply);
  void received(const TraceEvent& event);
  void probed(const TraceEvent& event);
  void resumed(const TraceEvent& event);
  void explain_unserved_types();

  Directory directory_;
  const Replies* replies_ = nullptr;
  std::deque<Call> sent_;
  std::vector<const Call*> arrived_;
  std::map<uint64_t, Call*> by_message_;
  std::map<std::pair<NodeId, Json>, Call*> by_id_;
  std::map<NodeId, ClientState> clients_;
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
  std::optional<Misdeed> first_stray_;
  std::map<std::string, Misdeed> first_not_supported_;  // by the type of the request
};

}  // namespace seedbed::maelstrom
