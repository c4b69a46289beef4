// OrphanedConnections: the connections of killed programs whose peers have not heard of the end.
//
// Linux retransmits the FIN of a killed process. A simulated node runs nothing until it restarts,
// so its next incarnation resets these connections. Otherwise a peer that only reads would wait
// forever.
#pragma once

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "sim/core/event.h"
#include "sim/os/supervisor/net/packet.h"

namespace seedbed::programs {

// Must watch the events of the run.
class OrphanedConnections final : public EventSink {
 public:
  // `farewell` is the last segment that `node` sends on a connection.
  void add(NodeId node, const guest::net::Packet& farewell);
  // The connection becomes an orphan if `node` is killed before this segment has arrived.
  void note_fin(NodeId node, const guest::net::Packet& fin);
  // A reset for each connection of `node` whose end has not arrived. A power cut forgets them.
  std::vector<guest::net::Packet> resets(NodeId node) const;

  EventKinds interests() const override {
    return EventKinds(EventKind::kReceive, EventKind::kCrash);
  }
  void on_event(const TraceEvent& event) override;

 private:
  // At most one reset for each end of a connection.
  class Resets {
   public:
    void add(guest::net::Packet last);
    void remove(const guest::net::Packet& arrived);
    bool empty() const { return by_serial_.empty(); }
    // In the order in which they were added.
    std::vector<guest::net::Packet> packets() const;

   private:
    std::map<std::pair<uint64_t, bool>, uint64_t> serials_;  // by connection and from_opener
    std::map<uint64_t, guest::net::Packet> by_serial_;
    uint64_t last_serial_ = 0;
  };

  std::map<NodeId, Resets> resets_;
  std::map<NodeId, Resets> closing_;  // the resets that a kill would add
};

}  // namespace seedbed::programs
