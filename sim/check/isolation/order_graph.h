// OrderGraph: the dependency graph of transactions (Adya, Liskov, O'Neil: "Generalized Isolation
// Level Definitions", ICDE 2000). Each isolation level forbids some cycles in it.
//
//   OrderGraph graph(history.size());
//   graph.add(0, {.to = 1, .kind = EdgeKind::kRead, .key = x});
//   graph.seal();
//   const Tangles tangles(graph, circle_rule(Strength::kSerializable, Along::kTime));
//   tangles.any();                                        // there is such a cycle
//
// Nodes are the transactions, by index in the history, followed by waypoints. A waypoint is an
// auxiliary node that replaces many real-time or rw edges between two sets of transactions.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "sim/check/isolation/isolation_level.h"

namespace seedbed {

// The kind of dependency that orders an edge's source before its target.
enum class EdgeKind : uint8_t {
  kWrite,    // ww: the target wrote a later version than the source
  kRead,     // wr: the target read the source's write
  kAnti,     // rw: the source read a version older than the target's write
  kSession,  // so: the same client issued the target later
  kTime,     // rt: the source returned before the target began
  kOn,       // from a waypoint of kAnti to a transaction
};
inline constexpr size_t kEdgeKinds = 6;
std::string_view to_string(EdgeKind kind);  // "ww"
// Whether the edge is a data dependency, which concerns one key.
constexpr bool has_key(EdgeKind kind) {
  return kind != EdgeKind::kSession && kind != EdgeKind::kTime;
}

struct OrderEdge {
  uint32_t to = 0;
  EdgeKind kind = EdgeKind::kWrite;
  uint32_t key = 0;  // as in Versions
  // For an inferred edge: the transaction that had seen the source, yet read the target's write.
  uint32_t witness = kNobody;

  static constexpr uint32_t kNobody = ~0u;
};

class OrderGraph {
 public:
  explicit OrderGraph(size_t transactions)
      : transactions_(static_cast<uint32_t>(transactions)), nodes_(transactions_) {}

  // Reserves space for `edges` edges.
  void reserve(size_t edges) { staged_.reserve(edges); }
  uint32_t add_waypoint() { return nodes_++; }
  // Ignores self-loops.
  void add(uint32_t from, const OrderEdge& edge) {
    if (from != edge.to) staged_.push_back({from, edge});
  }
  // Must be called after the last add() and before any query.
  void seal();
  // An unsealed copy, without the edges of kind `forgotten`.
  OrderGraph reopened(std::optional<EdgeKind> forgotten = std::nullopt) const;

  uint32_t nodes() const { return nodes_; }
  uint32_t transactions() const { return transactions_; }
  bool is_transaction(uint32_t node) const { return node < transactions_; }
  std::span<const OrderEdge> after(uint32_t node) const {
    return std::span(edges_).subspan(first_[node], first_[node + 1] - first_[node]);
  }
  size_t edges() const { return edges_.size(); }

 private:
  struct Staged {
    uint32_t from = 0;
    OrderEdge edge;
  };

  uint32_t transactions_;
  uint32_t nodes_;
  std::vector<Staged> staged_;
  std::vector<uint32_t> first_;  // per node: index of its first edge in edges_
  std::vector<OrderEdge> edges_;
};

// A class of cycles, defined by a two-state automaton over edge kinds.
struct CircleRule {
  static constexpr uint8_t kStop = 2;  // the automaton rejects this edge

  std::array<std::array<uint8_t, kEdgeKinds>, 2> next{};  // by state and kind
  uint8_t start = 0;
  uint8_t end = 0;  // the required state on returning to the first node
};

// The cycles that a level forbids (Cerone, Gotsman, Yang: "Algebraic Laws for Weak Consistency",
// CONCUR 2017). Levels between kReadCommitted and kPrefix have no rule, because cycles of these
// edges alone do not characterise them (sim/check/isolation/visibility.h).
CircleRule circle_rule(Strength strength, Along along);
// The cycles with exactly one rw edge (G-single).
CircleRule single_anti_rule(Along along);

// The non-trivial strongly connected components of a graph under a CircleRule.
class Tangles {
 public:
  static constexpr uint32_t kNone = ~0u;

  // Considers only the nodes flagged in `among`, if given. Takes linear time.
  Tangles(const OrderGraph& graph, const CircleRule& rule, const std::vector<uint8_t>* among = {});

  bool any() const { return count_ > 0; }
  uint32_t count() const { return count_; }
  // The component of `node` in automaton state `state`; kNone if it lies on no cycle.
  uint32_t of(uint32_t node, uint8_t state) const { return of_[size_t{node} * 2 + state]; }
  // A topological order of all nodes. Valid only if there is no cycle.
  const std::vector<uint32_t>& order() const { return order_; }

 private:
  struct Walk;

  std::vector<uint32_t> of_;
  std::vector<uint32_t> order_;
  uint32_t count_ = 0;
};

}  // namespace seedbed
