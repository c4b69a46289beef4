#include "protocols/raft/checks/coverage.h"

#include "protocols/raft/core/ready.h"
#include "protocols/raft/raft.pb.h"
#include "sim/check/payload.h"

namespace seedbed::raft {

void RaftCoverage::on_event(const TraceEvent& event) {
  const auto* change = payload_as<wire::RoleChanged>(event);
  if (event.kind == EventKind::kProbe && change == nullptr) return;
  Server& server = servers_[event.node];
  switch (event.kind) {
    case EventKind::kProbe:
      server.leads = change->role() == static_cast<uint32_t>(Role::kLeader);
      return;
    case EventKind::kDiskSubmit: server.submitted = event.id; return;
    case EventKind::kDiskComplete: server.completed = event.id; return;
    case EventKind::kCrash:
      if (server.leads) reached_("leader crashed");
      if (server.leads && server.submitted > server.completed) {
        reached_("leader crashed between append and sync");
      }
      server = Server();
      return;
    case EventKind::kPause:
      if (server.leads) reached_("leader paused");
      return;
    default: return;
  }
}

}  // namespace seedbed::raft
