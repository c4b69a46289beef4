#include "protocols/crdt/checks/disks.h"

#include <algorithm>
#include <string>
#include <string_view>

#include "protocols/crdt/crdt.pb.h"
#include "protocols/crdt/wire.h"

namespace seedbed::crdt {

bool is_wipe(const TraceEvent& event) {
  return event.kind == EventKind::kFaultBegin && event.name == "wiped_disk";
}

void Disks::follow(const TraceEvent& event) {
  if (event.index == last_ || !interests().contains(event.kind)) return;
  last_ = event.index;
  if (is_wipe(event)) disks_[event.node].wipes.push_back(event.index);
  if (event.kind != EventKind::kFaultBegin) read(event, &disks_[event.node]);
}

void Disks::read(const TraceEvent& event, Disk* disk) {
  const auto restart = [&](const std::optional<storage::CheckpointView>& checkpoint) {
    disk->has = clocks::VersionVector();
    wire::Saved saved;
    if (!checkpoint || !saved.ParseFromString(std::string(checkpoint->state))) return;
    disk->has = version_from(saved.state().seen());
    disk->checkpoint = {.event = event.index, .seen = disk->has, .sessions = {}};
    for (const wire::Session& session : saved.sessions()) {
      disk->checkpoint.sessions.emplace_back(NodeId{session.client()}, session.last_operation());
    }
  };
  wire::Logged logged;
  disk->log.follow(event, restart, [&](const storage::RecordView& record) {
    const std::string_view bytes = record.payload;
    if (!logged.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) return;
    if (logged.has_joined()) {
      disk->has.merge(version_from(logged.joined().seen()));
    } else {
      disk->has.add(dot_from(logged.update().name()));
    }
  });
}

const clocks::VersionVector& Disks::of(NodeId replica) const {
  static const clocks::VersionVector kNothing;
  const auto* disk = disks_.find(replica);
  return disk == disks_.end() ? kNothing : disk->second.has;
}

const Disks::Checkpoint* Disks::checkpoint_read_at(const TraceEvent& event) const {
  const auto* disk = disks_.find(event.node);
  if (disk == disks_.end() || disk->second.checkpoint.event != event.index) return nullptr;
  return &disk->second.checkpoint;
}

bool Disks::was_wiped(NodeId replica, EventIndex since, EventIndex until) const {
  const auto* disk = disks_.find(replica);
  return disk != disks_.end() &&
         std::any_of(disk->second.wipes.begin(), disk->second.wipes.end(),
                     [&](EventIndex wipe) { return since < wipe && wipe < until; });
}

clocks::VersionVector Disks::all() const {
  clocks::VersionVector all;
  for (const auto* disk : disks_.in_order()) all.merge(disk->second.has);
  return all;
}

}  // namespace seedbed::crdt
