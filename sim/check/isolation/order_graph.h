// OrderGraph: which transaction came before which, and why (Adya, Liskov, O'Neil: "Generalized
// Isolation Level Definitions", ICDE 2000). Each isolation level forbids some circles in it.
//
//   OrderGraph graph(history.size());
//   graph.add(0, {.to = 1, .kind = EdgeKind::kRead, .key = x});
//   graph.seal();
//   const Tangles tangles(graph, circle_rule(Strength::kSerializable, Along::kTime));
//   tangles.any();                                        // there is such a circle
//
// Nodes are transactions, by their place in the history, and behind them waypoints, which stand for
// many edges: of all who returned before somebody began, or of all who found a list as it was
// before somebody appended.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "sim/check/isolation/isolation_level.h"

namespace seedbed {

// Why one came before the other.
enum class EdgeKind : uint8_t {
  kWrite,    // ww: the other wrote behind it
  kRead,     // wr: the other found what it had written
  kAnti,     // rw: it did not find what the other wrote
  kSession,  // so: the same client asked for the other later
  kTime,     // rt: it had returned before the other began
  kOn,       // from a waypoint of kAnti to a transaction
};
inline constexpr size_t kEdgeKinds = 6;
std::string_view to_string(EdgeKind kind);  // "ww"
// Whether it is told by what was written to a key, and read there.
constexpr bool has_key(EdgeKind kind) {
  return kind != EdgeKind::kSession && kind != EdgeKind::kTime;
}

struct OrderEdge {
  uint32_t to = 0;
  EdgeKind kind = EdgeKind::kWrite;
  uint32_t key = 0;  // as in Versions
  // Who shows it, if it was concluded: a transaction that had seen the one, and found what the
  // other wrote.
  uint32_t witness = kNobody;

  static constexpr uint32_t kNobody = ~0u;
};

class OrderGraph {
 public:
  explicit OrderGraph(size_t transactions)
      : transactions_(static_cast<uint32_t>(transactions)), nodes_(transactions_) {}

  // About so many edges are to come.
  void reserve(size_t edges) { staged_.reserve(edges); }
  uint32_t add_waypoint() { return nodes_++; }
  // Nothing, if it leads to where it begins.
  void add(uint32_t from, const OrderEdge& edge) {
    if (from != edge.to) staged_.push_back({from, edge});
  }
  // Must be called after the last addition, before anything is asked.
  void seal();
  // A copy that can be added to, without the edges of that kind.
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
  std::vector<uint32_t> first_;  // of each node, in edges_
  std::vector<OrderEdge> edges_;
};

// Which circles are meant: a machine with two states that reads them edge by edge.
struct CircleRule {
  static constexpr uint8_t kStop = 2;  // no such circle goes on with this edge

  std::array<std::array<uint8_t, kEdgeKinds>, 2> next{};  // by state and kind
  uint8_t start = 0;
  uint8_t end = 0;  // when it is back where it began
};

// The circles that a level forbids (Cerone, Gotsman, Yang: "Algebraic Laws for Weak Consistency",
// CONCUR 2017). There is none for levels between kReadCommitted and kPrefix: they forbid what no
// circle of these edges tells alone (sim/check/isolation/visibility.h).
CircleRule circle_rule(Strength strength, Along along);
// Those in which exactly one did not find what the next wrote.
CircleRule single_anti_rule(Along along);

// The transactions that lie on a circle.
class Tangles {
 public:
  static constexpr uint32_t kNone = ~0u;

  // Only among these nodes, if they are given. In time linear in the graph.
  Tangles(const OrderGraph& graph, const CircleRule& rule, const std::vector<uint8_t>* among = {});

  bool any() const { return count_ > 0; }
  uint32_t count() const { return count_; }
  // In which of them the node lies, in that state; kNone: on no circle.
  uint32_t of(uint32_t node, uint8_t state) const { return of_[size_t{node} * 2 + state]; }
  // If there are none: all nodes, each before those that it leads to.
  const std::vector<uint32_t>& order() const { return order_; }

 private:
  struct Walk;

  std::vector<uint32_t> of_;
  std::vector<uint32_t> order_;
  uint32_t count_ = 0;
};

}  // namespace seedbed
