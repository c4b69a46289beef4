#include "protocols/calvin/server/retention.h"

#include <algorithm>
#include <functional>
#include <limits>

namespace seedbed::calvin {

Retention::Retention(const Layout& layout, Partition self, Epoch keep) : keep_(keep) {
  for (uint32_t other = 0; other < layout.partitions(); ++other) {
    if (Partition{other} != self) others_.push_back(layout.members(Partition{other}));
  }
  checkpointed_ = checkpointed_by_majorities();
}

void Retention::has_checkpoint(NodeId server, Epoch epoch) {
  Epoch& latest = checkpoints_[server];
  latest = std::max(latest, epoch);
  checkpointed_ = checkpointed_by_majorities();
}

Epoch Retention::dispensable(Epoch completed) const {
  return std::min(completed > keep_ ? completed - keep_ : 0, checkpointed_);
}

// The last epoch that a majority of every other group has checkpointed. Any majority that keeps
// such a group running includes a server with that checkpoint.
Epoch Retention::checkpointed_by_majorities() const {
  Epoch through = std::numeric_limits<Epoch>::max();
  for (const std::vector<NodeId>& group : others_) {
    std::vector<Epoch> latest;
    for (const NodeId member : group) {
      const auto place = checkpoints_.find(member);
      latest.push_back(place == checkpoints_.end() ? 0 : place->second);
    }
    std::sort(latest.begin(), latest.end(), std::greater<>());
    through = std::min(through, latest[latest.size() / 2]);
  }
  return through;
}

}  // namespace seedbed::calvin
