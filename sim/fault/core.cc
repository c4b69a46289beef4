#include "sim/fault/core.h"

#include <algorithm>

#include "sim/fault/fault_plan.h"

namespace seedbed {
namespace {

size_t links_missing(const Remains& remains, const std::vector<NodeId>& servers, NodeId server) {
  return static_cast<size_t>(std::count_if(servers.begin(), servers.end(), [&](NodeId other) {
    return other != server && !remains.linked(server, other);
  }));
}

// Finds a fully connected set of servers by repeatedly removing the one with most missing links.
std::vector<NodeId> find_core(const Remains& remains) {
  std::vector<NodeId> core = remains.servers;
  while (!core.empty()) {
    size_t most = 0;
    auto loneliest = core.end();
    for (auto server = core.begin(); server != core.end(); ++server) {
      const size_t missing = links_missing(remains, core, *server);
      if (missing > most) {
        most = missing;
        loneliest = server;
      }
    }
    if (loneliest == core.end()) break;
    core.erase(loneliest);
  }
  return core;
}

}  // namespace

std::vector<NodeId> cut_off(const Remains& remains) {
  std::vector<NodeId> core = find_core(remains);
  const bool works = core.size() >= remains.least &&
                     std::all_of(remains.vital.begin(), remains.vital.end(),
                                 [&](NodeId server) { return contains(core, server); });
  if (!works) core = remains.judged_by_protocol ? remains.servers : std::vector<NodeId>();
  const std::vector<NodeId>& asked = remains.judged_by_protocol ? remains.servers : core;
  std::vector<NodeId> off;
  for (const NodeId server : remains.servers) {
    if (!contains(asked, server)) off.push_back(server);
  }
  for (const NodeId client : remains.clients) {
    const auto reached = [&](NodeId server) { return remains.linked(client, server); };
    const bool served = !core.empty() && std::all_of(core.begin(), core.end(), reached);
    if (!served) off.push_back(client);
  }
  return off;
}

}  // namespace seedbed
