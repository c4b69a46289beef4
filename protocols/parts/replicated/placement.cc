#include "protocols/parts/replicated/placement.h"

#include <utility>

namespace seedbed::replicated {

std::unique_ptr<Process> place(Env& env, raft::GroupOptions group,
                               journal::GroupServer::MakeServer make_server, const Probes& probes) {
  if (group.config.voters.size() == 1) {
    return make_server(
        std::make_unique<journal::DiskJournal>(env, journal::DiskOptions{.probes = probes.disk}));
  }
  return std::make_unique<journal::GroupServer>(env, std::move(group), std::move(make_server),
                                                probes.took_over);
}

}  // namespace seedbed::replicated
