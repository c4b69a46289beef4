#include "sim/check/isolation/moments.h"

#include <functional>
#include <queue>

#include "sim/core/check.h"

namespace seedbed {

MomentRule moment_rule(Strength strength) {
  constexpr MomentRule::Ends kOneByOne = {1, 0};  // the source commits before the target's snapshot
  // The source's snapshot precedes the target's commit.
  constexpr MomentRule::Ends kUnseen = {0, 1};
  //                                       ww          wr         rw       so         rt         on
  switch (strength) {
    case Strength::kPrefix:
      return {2, {{{1, 1}, kOneByOne, kUnseen, kOneByOne, kOneByOne, kUnseen}}};
    case Strength::kSnapshot:
      return {2, {{kOneByOne, kOneByOne, kUnseen, kOneByOne, kOneByOne, kUnseen}}};
    case Strength::kSerializable: return {};
    default: break;
  }
  SEEDBED_CHECK(false && "its transactions have no moments");
  return {};
}

std::vector<Arc> arcs_of(const OrderGraph& graph, const MomentRule& rule, Along along) {
  std::vector<Arc> arcs;
  arcs.reserve(graph.edges() + (rule.moments - 1) * graph.transactions());
  const uint32_t waypoints = graph.transactions() * rule.moments;
  const auto place = [&](uint32_t node, uint32_t moment) {
    return graph.is_transaction(node) ? node * rule.moments + moment
                                      : waypoints + node - graph.transactions();
  };
  for (uint32_t node = 0; node < graph.nodes(); ++node) {
    if (graph.is_transaction(node) && rule.moments == 2) arcs.push_back({node * 2, node * 2 + 1});
    for (const OrderEdge& edge : graph.after(node)) {
      if (edge.kind == EdgeKind::kSession && along < Along::kSessions) continue;
      if (edge.kind == EdgeKind::kTime && along < Along::kTime) continue;
      const MomentRule::Ends& ends = rule.ends[static_cast<size_t>(edge.kind)];
      arcs.push_back({place(node, ends.leaves), place(edge.to, ends.arrives)});
    }
  }
  return arcs;
}

MomentGraph::MomentGraph(uint32_t nodes, const std::vector<Arc>& arcs)
    : first_(nodes + 1, 0), to_(arcs.size()) {
  for (const Arc& arc : arcs) ++first_[arc.from + 1];
  for (uint32_t node = 0; node < nodes; ++node) first_[node + 1] += first_[node];
  std::vector<uint32_t> at(first_.begin(), first_.end() - 1);
  for (const Arc& arc : arcs) to_[at[arc.from]++] = arc.to;
}

// Kahn, "Topological Sorting of Large Networks" (1962).
std::vector<uint32_t> MomentGraph::order_by(const std::vector<uint64_t>& when) const {
  std::vector<uint32_t> waits(nodes(), 0);
  for (const uint32_t to : to_) ++waits[to];
  using Ready = unsigned __int128;  // (when, node); unlike a pair, compared without a branch
  std::priority_queue<Ready, std::vector<Ready>, std::greater<>> ready;
  for (uint32_t node = 0; node < nodes(); ++node) {
    if (waits[node] == 0) ready.push(Ready{when[node]} << 64 | node);
  }
  std::vector<uint32_t> order;
  order.reserve(nodes());
  while (!ready.empty()) {
    order.push_back(static_cast<uint32_t>(ready.top()));
    ready.pop();
    for (const uint32_t to : after(order.back())) {
      if (--waits[to] == 0) ready.push(Ready{when[to]} << 64 | to);
    }
  }
  if (order.size() < nodes()) order.clear();
  return order;
}

}  // namespace seedbed
