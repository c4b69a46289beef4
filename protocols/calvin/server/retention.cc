#include "protocols/calvin/server/retention.h"

#include <algorithm>
#include <functional>
#include <limits>

namespace seedbed::calvin {

Retention::Retention(const Layout& layout, Partition self, Epoch keep) : keep_(keep) {
  for (uint32_t other = 0; other < layout.partitions(); ++other) {
    if (Partition{other} != self) others_.push_back(layout.members(Partition{other}));
  }
  needless_ = needless();
}

void Retention::has_checkpoint(NodeId server, Epoch epoch) {
  Epoch& latest = checkpoints_[server];
  latest = std::max(latest, epoch);
  needless_ = needless();
}

Epoch Retention::dispensable(Epoch completed) const {
  return std::min(completed > keep_ ? completed - keep_ : 0, needless_);
}

// What a majority has on its disks, somebody has who is up, wherever the group goes on.
Epoch Retention::needless() const {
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
