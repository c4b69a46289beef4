#include "protocols/raft/checks/coverage.h"

#include "protocols/raft/core/ready.h"
#include "protocols/raft/raft.pb.h"
#include "sim/check/payload.h"

namespace seedbed::raft {

bool RaftCoverage::needs(Topic topic) const { return is_about<wire::RoleChanged>(topic); }

void RaftCoverage::on_event(const TraceEvent& event) {
  if (number(event.node) >= servers_.size()) servers_.resize(number(event.node) + 1);
  Server& server = servers_[number(event.node)];
  switch (event.kind) {
    case EventKind::kProbe:
      if (const auto* change = payload_as<wire::RoleChanged>(event)) {
        server.leads = change->role() == static_cast<uint32_t>(Role::kLeader);
      }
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
