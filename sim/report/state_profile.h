// StateProfile: where the durable state of a run lies, and how it grows.
//
//   StateProfile profile;
//   replay(reader, {&profile});
//   profile.nodes()[0].peak_bytes
//
// Only durable disk contents are counted, because events do not show in-memory state.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <vector>

#include "sim/check/replicas/durable_image.h"
#include "sim/core/event.h"

namespace seedbed {

struct NodeProfile {
  NodeId node{};
  std::array<uint64_t, 4> bytes_after_quarter{};  // size after each quarter of the run
  uint64_t peak_bytes = 0;
  uint64_t written_bytes = 0;  // includes bytes later overwritten or deleted
  uint64_t files = 0;          // at the end
  uint64_t messages_sent = 0;
};

class StateProfile final : public EventSink {
 public:
  void on_event(const TraceEvent& event) override;
  // All nodes except clients, sorted by id.
  std::vector<NodeProfile> nodes() const;

 private:
  struct Followed {
    NodeProfile profile;
    DurableImage image;
    std::map<Time, uint64_t> sizes;
    bool is_client = false;
  };

  std::map<NodeId, Followed> nodes_;
  Time end_ = kStart;
};

}  // namespace seedbed
