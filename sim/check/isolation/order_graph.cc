#include "sim/check/isolation/order_graph.h"

#include <algorithm>

#include "sim/core/check.h"

namespace seedbed {

std::string_view to_string(EdgeKind kind) {
  static constexpr std::array<std::string_view, kEdgeKinds> kNames = {"ww", "wr", "rw",
                                                                      "so", "rt", "rw"};
  return kNames[static_cast<size_t>(kind)];
}

void OrderGraph::seal() {
  first_.assign(nodes_ + 1, 0);
  for (const Staged& one : staged_) ++first_[one.from + 1];
  for (uint32_t node = 0; node < nodes_; ++node) first_[node + 1] += first_[node];
  edges_.resize(staged_.size());
  std::vector<uint32_t> at(first_.begin(), first_.end() - 1);
  for (const Staged& one : staged_) edges_[at[one.from]++] = one.edge;
  staged_ = {};
}

OrderGraph OrderGraph::reopened(std::optional<EdgeKind> forgotten) const {
  OrderGraph copy(transactions_);
  copy.nodes_ = nodes_;
  for (uint32_t node = 0; node < nodes_; ++node) {
    for (const OrderEdge& edge : after(node)) {
      if (edge.kind != forgotten) copy.add(node, edge);
    }
  }
  return copy;
}

CircleRule circle_rule(Strength strength, Along along) {
  constexpr uint8_t kStop = CircleRule::kStop;
  const uint8_t sessions = along >= Along::kSessions ? 0 : kStop;
  const uint8_t time = along == Along::kTime ? 0 : kStop;
  //                                    ww     wr     rw     so        rt    on
  switch (strength) {
    case Strength::kReadUncommitted:
      return {.next = {{{0, kStop, kStop, sessions, time, kStop}, {}}}};
    case Strength::kReadCommitted: return {.next = {{{0, 0, kStop, sessions, time, kStop}, {}}}};
    // An rw edge must directly follow a wr, session or real-time edge.
    case Strength::kPrefix:
      return {.next = {{{1, 0, 1, sessions, time, 0}, {1, 0, kStop, sessions, time, 1}}}};
    // No two rw edges are adjacent.
    case Strength::kSnapshot:
      return {.next = {{{0, 0, 1, sessions, time, 0}, {0, 0, kStop, sessions, time, 1}}}};
    case Strength::kSerializable: return {.next = {{{0, 0, 0, sessions, time, 0}, {}}}};
    default: break;
  }
  SEEDBED_CHECK(false && "no circles tell this level");
  return {};
}

CircleRule single_anti_rule(Along along) {
  constexpr uint8_t kStop = CircleRule::kStop;
  const bool sessions = along >= Along::kSessions;
  const bool time = along == Along::kTime;
  const auto stay = [](bool allowed, uint8_t state) { return allowed ? state : kStop; };
  return {.next = {{{0, 0, 1, stay(sessions, 0), stay(time, 0), 0},
                    {1, 1, kStop, stay(sessions, 1), stay(time, 1), 1}}},
          .start = 0,
          .end = 1};
}

// Tarjan's algorithm ("Depth-First Search and Linear Graph Algorithms", 1972), without recursion.
struct Tangles::Walk {
  struct Frame {
    uint32_t place = 0;  // node * 2 + state
    uint32_t edge = 0;   // the next edge to visit
  };

  Walk(const OrderGraph& graph, const CircleRule& rule, const std::vector<uint8_t>* among,
       Tangles* tangles)
      : graph(graph),
        rule(rule),
        among(among),
        to(*tangles),
        seen(size_t{graph.nodes()} * 2, 0),
        low(size_t{graph.nodes()} * 2, 0) {}

  void from(uint32_t place) {
    enter(place);
    while (!frames.empty()) {
      Frame& frame = frames.back();
      const auto edges = graph.after(frame.place / 2);
      if (frame.edge == edges.size()) {
        leave();
        continue;
      }
      const OrderEdge& edge = edges[frame.edge++];
      const uint8_t state = rule.next[frame.place % 2][static_cast<size_t>(edge.kind)];
      if (state == CircleRule::kStop || (among != nullptr && (*among)[edge.to] == 0)) continue;
      const uint32_t next = edge.to * 2 + state;
      if (seen[next] == 0) {
        enter(next);
      } else if (low[next] != kDone) {
        low[frame.place] = std::min(low[frame.place], seen[next]);
      }
    }
  }

  void enter(uint32_t place) {
    seen[place] = low[place] = ++clock;
    open.push_back(place);
    frames.push_back({place, 0});
  }

  void leave() {
    const uint32_t place = frames.back().place;
    frames.pop_back();
    if (!frames.empty()) {
      uint32_t& below = low[frames.back().place];
      below = std::min(below, low[place]);
    }
    if (low[place] != seen[place]) return;
    // `place` and the nodes above it on the stack form a strongly connected component.
    const bool circle = open.back() != place;
    if (!circle) to.order_.push_back(place / 2);
    while (true) {
      const uint32_t one = open.back();
      open.pop_back();
      low[one] = kDone;
      if (circle) to.of_[one] = to.count_;
      if (one == place) break;
    }
    to.count_ += circle ? 1 : 0;
  }

  static constexpr uint32_t kDone = ~0u;

  const OrderGraph& graph;
  const CircleRule& rule;
  const std::vector<uint8_t>* among;
  Tangles& to;
  std::vector<uint32_t> seen;  // discovery index; 0 if unvisited
  std::vector<uint32_t> low;   // lowlink: the earliest reachable node on the stack
  std::vector<uint32_t> open;
  std::vector<Frame> frames;
  uint32_t clock = 0;
};

Tangles::Tangles(const OrderGraph& graph, const CircleRule& rule, const std::vector<uint8_t>* among)
    : of_(size_t{graph.nodes()} * 2, kNone) {
  Walk walk(graph, rule, among, this);
  for (uint32_t node = 0; node < graph.nodes(); ++node) {
    const bool asked = among == nullptr || (*among)[node] != 0;
    if (asked && walk.seen[size_t{node} * 2] == 0) walk.from(node * 2);
  }
  std::reverse(order_.begin(), order_.end());
}

}  // namespace seedbed
