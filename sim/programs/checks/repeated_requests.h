// RepeatedRequests: how often a client has sent the request of one operation, as its packets show.
// A repetition is a further connection on which the client sent the same bytes, so requests under
// TLS, and retries within one connection, are not recognised.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <utility>

#include "sim/programs/checks/records_view.h"

namespace seedbed::programs {

class RepeatedRequests {
 public:
  // `setup` must outlive this object.
  explicit RepeatedRequests(const Setup& setup) : setup_(setup) {}

  // Needs the `send` events.
  void follow(const TraceEvent& event);

  // At least 1. `all` are the operations of the run, which may overlap this one.
  uint64_t times_sent(const RecordedOperation& operation,
                      std::span<const RecordedOperation> all) const;

 private:
  struct Request {
    EventIndex first_segment = kNoEvent;
    uint64_t first_offset = 0;
    uint64_t size = 0;
    uint64_t hash = 0;
  };

  const Setup& setup_;
  std::map<std::pair<NodeId, uint64_t>, Request> requests_;  // by client and connection
};

}  // namespace seedbed::programs
