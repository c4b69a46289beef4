// Circles: transactions of which each came before the next, and the last before the first. They
// contradict every order, and their edges say which level forbids them.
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
    OrderEdge edge;  // to the next: why it came before it
  };
  std::vector<Step> steps;
  AnomalyKind kind = AnomalyKind::kWriteCircle;
  Along along = Along::kNothing;  // what had to tell, beside the data
  uint64_t count = 1;             // how many of its name there are, as far as they were looked for

  // Sets kind and along by the edges.
  void name();
};

// "G-single-item-realtime", as Elle calls it.
std::string name_of(const Circle& circle);
// The weakest level that forbids it.
IsolationLevel refuted_by(const Circle& circle);

class CircleSearch {
 public:
  // Both must outlive it.
  CircleSearch(const History& history, const OrderGraph& graph);

  // Of each set of transactions that hang together by circles, one of the smallest of the gravest
  // kind that `strength` forbids; if sessions or time tell of a graver one than the data alone, one
  // of these, too.
  std::vector<Circle> find(Strength strength, Along from, Along up_to);
  // One of the smallest that the rule means; nullopt: there is none.
  std::optional<Circle> smallest(const CircleRule& rule);

  // One that begins with this edge; CHECK-fails if nothing leads back by what clients read and did.
  Circle close(uint32_t from, const OrderEdge& edge, Along along);

  // So many edges are looked at, then the smallest that is known is taken.
  void set_budget(uint64_t edges) { budget_ = edges; }

 private:
  static constexpr uint32_t kNone = Tangles::kNone;

  struct Parent {
    uint32_t place = 0;  // node * 2 + state
    OrderEdge edge;
  };
  using Nodes = std::vector<uint32_t>;

  // Where there is no circle, as mostly, nothing is walked through.
  void make_room();
  std::vector<Circle> find(size_t rules, Along along, std::vector<size_t>* known);
  std::optional<Circle> gravest(const Nodes& members, const std::vector<Tangles>& tangles,
                                Along along, size_t* gravity);
  std::optional<Circle> through(const CircleRule& rule, const Nodes& starts, bool must_be);
  // Through `start`, of fewer than so many transactions.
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
  Nodes group_;  // of each transaction: circles stay within one

  // Of the walk that goes on.
  uint32_t walk_ = 0;
  Nodes seen_;  // by place, in which walk
  std::vector<Parent> parent_;
  Nodes queue_;
  Nodes waypoints_;
};

}  // namespace seedbed
