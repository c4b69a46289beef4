// Cycles in the dependency graph of transactions. A cycle rules out every serial order, and the
// kinds of its edges determine which isolation levels forbid it.
//
//   CircleSearch search(history, graph);
//   for (const Circle& circle : search.find(strength, from, up_to)) ... name_of(circle) ...
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/check/isolation/anomaly.h"
#include "sim/check/isolation/order_graph.h"
#include "sim/history/history.h"

namespace seedbed {

struct Circle {
  struct Step {
    uint32_t transaction = 0;
    OrderEdge edge;  // the dependency that leads to the next step
  };
  std::vector<Step> steps;
  AnomalyKind kind = AnomalyKind::kWriteCircle;
  Along along = Along::kNothing;  // the order that the cycle needs besides data edges
  uint64_t count = 1;             // the number of cycles found with this name

  // Derives `kind` and `along` from the edges.
  void name();
};

// "G-single-item-realtime", as Elle calls it.
std::string name_of(const Circle& circle);
// The weakest level that forbids the cycle.
IsolationLevel refuted_by(const Circle& circle);

class CircleSearch {
 public:
  // `history` and `graph` must outlive this object.
  CircleSearch(const History& history, const OrderGraph& graph);

  // For each strongly connected component, returns a shortest cycle of the most severe kind that
  // `strength` forbids. If session or real-time edges give a more severe cycle than data edges
  // alone, returns that cycle too.
  std::vector<Circle> find(Strength strength, Along from, Along up_to);
  // A shortest cycle that matches `rule`, or nullopt.
  std::optional<Circle> smallest(const CircleRule& rule);

  // A cycle that begins with `edge`. CHECK-fails if no path of wr and session edges leads back.
  Circle close(uint32_t from, const OrderEdge& edge, Along along);

  // After visiting `edges` edges, a search returns the shortest cycle found so far.
  void set_budget(uint64_t edges) { budget_ = edges; }

 private:
  static constexpr uint32_t kNone = Tangles::kNone;

  struct Parent {
    uint32_t place = 0;  // node * 2 + state
    OrderEdge edge;
  };
  using Nodes = std::vector<uint32_t>;

  // Allocates the search state on demand, since most graphs have no cycle.
  void make_room();
  std::vector<Circle> find(size_t rules, Along along, std::vector<size_t>* known);
  std::optional<Circle> gravest(const Nodes& members, const std::vector<Tangles>& tangles,
                                Along along, size_t* gravity);
  std::optional<Circle> through(const CircleRule& rule, const Nodes& starts, bool must_be);
  // A cycle through `start` with fewer than `fewer_than` transactions.
  std::optional<Circle> through(const CircleRule& rule, uint32_t start, size_t fewer_than);
  void visit(uint32_t node, uint8_t state, const Parent& parent);
  void expand(const CircleRule& rule, uint32_t place);
  void pass(uint32_t waypoint, uint8_t state, const Parent& parent);
  Circle back_from(const Parent& last, uint32_t start) const;
  bool ended_before(uint32_t one, uint32_t other) const;

  const History& history_;
  const OrderGraph& graph_;
  uint64_t budget_ = 20'000'000;
  uint64_t looked_ = 0;
  Nodes group_;  // each transaction's strongly connected component

  // State of the current traversal.
  uint32_t walk_ = 0;
  Nodes seen_;  // per (node, state): the last traversal that visited it
  std::vector<Parent> parent_;
  Nodes queue_;
  Nodes waypoints_;
};

}  // namespace seedbed
