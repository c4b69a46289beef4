// LatestTurns: names the thread switches of real servers by the turn that they follow. A reproducer
// then finds them again after other turns have been removed. The nodes of a run share one instance.
//
//   machine.shared().turns->begin(env.self(), turn.number);
#pragma once

#include <cstdint>
#include <map>

#include "sim/core/choice.h"
#include "sim/core/event.h"

namespace seedbed::programs {

class LatestTurns {
 public:
  void begin(NodeId client, uint64_t turn) {
    of_any_ = of_client_[client] = Label{"client", number(client), "turn", turn};
  }

  // The latest turn of `node` if it has had one, or else of any client. Empty before the first.
  const Label& label_for(NodeId node) const {
    const auto own = of_client_.find(node);
    return own == of_client_.end() ? of_any_ : own->second;
  }

 private:
  Label of_any_;
  std::map<NodeId, Label> of_client_;
};

}  // namespace seedbed::programs
