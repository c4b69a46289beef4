// LostServers: notices a client that keeps asking only servers which the healing has left out. The
// silence of such a server says nothing about the system, so the client should give its operation
// up and try the next one.
//
//   stream.watch(lost);                   // from the start
//   stream.watch(lost.requests());        // after the healing
//   if (lost.has_kept_waiting(client, now)) return unknown;
#pragma once

#include <map>
#include <set>

#include "sim/core/event.h"

namespace seedbed {

class LostServers final : public EventSink {
 public:
  // A client may ask only lost servers for as long as `limit`.
  explicit LostServers(Duration limit) : limit_(limit) {}

  EventKinds interests() const override { return EventKinds(EventKind::kOutside); }
  void on_event(const TraceEvent& event) override { lost_.insert(event.node); }
  EventSink& requests() { return requests_; }

  bool has_kept_waiting(NodeId client, Time now) const {
    const auto found = asks_lost_since_.find(client);
    return found != asks_lost_since_.end() && now - found->second > limit_;
  }

 private:
  class Requests final : public EventSink {
   public:
    explicit Requests(LostServers& servers) : servers_(servers) {}
    EventKinds interests() const override {
      return servers_.lost_.empty() ? EventKinds() : EventKinds(EventKind::kSend);
    }
    void on_event(const TraceEvent& event) override {
      if (event.kind != EventKind::kSend) return;
      if (servers_.lost_.contains(event.peer)) {
        servers_.asks_lost_since_.try_emplace(event.node, event.time);
      } else {
        servers_.asks_lost_since_.erase(event.node);
      }
    }

   private:
    LostServers& servers_;
  };

  Duration limit_;
  std::set<NodeId> lost_;
  std::map<NodeId, Time> asks_lost_since_;
  Requests requests_{*this};
};

}  // namespace seedbed
