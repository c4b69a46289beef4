// OvertakingChange: a change of the page cache while the disk's queue is busy with a sync. It has
// the events of any disk operation, so a fault can strike at it.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "sim/core/scheduler.h"
#include "sim/world/disk.h"

namespace seedbed::programs {

class OvertakingChange final : private Action {
 public:
  struct Request {
    uint64_t number = 0;
    std::string_view kind;  // a literal, such as "write"
    std::string path;
    uint64_t bytes = 0;
    std::function<Status(uint64_t number)> effect;
  };

  OvertakingChange(Scheduler& scheduler, NodeId owner) : scheduler_(scheduler), owner_(owner) {}
  ~OvertakingChange() { abandon(); }

  // No other change may be in flight.
  Future<Nothing> submit(Request request);
  // The change in flight, if any, never happens.
  void abandon();

 private:
  void fire() override;

  Scheduler& scheduler_;
  NodeId owner_;
  Request request_;
  std::optional<Promise<Nothing>> promise_;
};

}  // namespace seedbed::programs
