#include "sim/report/state_profile.h"

#include <algorithm>

namespace seedbed {

void StateProfile::on_event(const TraceEvent& event) {
  end_ = event.time;
  if (event.node == kWorld) return;
  Followed& node = nodes_[event.node];
  node.is_client |= event.kind == EventKind::kInvoke;
  if (event.kind == EventKind::kSend) ++node.profile.messages_sent;
  node.image.apply(event);
  if (event.kind != EventKind::kDurable) return;
  node.image.settle();
  uint64_t bytes = 0;
  for (const auto& [name, id] : node.image.names()) bytes += node.image.file(id).bytes().size();
  node.sizes[event.time] = bytes;
  node.profile.written_bytes += event.bytes.size();
  node.profile.peak_bytes = std::max(node.profile.peak_bytes, bytes);
  node.profile.files = node.image.names().size();
}

std::vector<NodeProfile> StateProfile::nodes() const {
  std::vector<NodeProfile> profiles;
  for (const auto& [id, node] : nodes_) {
    if (node.is_client) continue;
    NodeProfile& profile = profiles.emplace_back(node.profile);
    profile.node = id;
    for (int quarter = 1; quarter <= 4; ++quarter) {
      const auto later = node.sizes.upper_bound(kStart + (end_ - kStart) * quarter / 4);
      if (later != node.sizes.begin())
        profile.bytes_after_quarter[quarter - 1] = std::prev(later)->second;
    }
  }
  return profiles;
}

}  // namespace seedbed
