// Moments: when a transaction read, and when what it wrote appeared. Serializable transactions have
// one moment for both; under weaker levels the second may come later. A level is kept if all
// moments can be put into one order.
//
//   const MomentRule rule = moment_rule(Strength::kSnapshot);
//   const Arc arc = rule.arc(one, other, EdgeKind::kAnti);     // from one's read to other's write
#pragma once

#include <array>
#include <cstdint>
#include <vector>

#include "sim/check/isolation/order_graph.h"

namespace seedbed {

struct Arc {
  uint32_t from = 0;
  uint32_t to = 0;
  bool operator==(const Arc&) const = default;
};

// Between which moments of two transactions an edge lies (Cerone, Gotsman: "Analysing Snapshot
// Isolation", PODC 2016; Biswas, Enea, OOPSLA 2019).
struct MomentRule {
  struct Ends {
    uint8_t leaves = 0;  // 0: the read, 1: the write
    uint8_t arrives = 0;
  };
  uint32_t moments = 1;  // of each transaction
  std::array<Ends, kEdgeKinds> ends{};

  Arc arc(uint32_t from, uint32_t to, EdgeKind kind) const {
    const Ends& of = ends[static_cast<size_t>(kind)];
    return {from * moments + of.leaves, to * moments + of.arrives};
  }
};

// For kPrefix, kSnapshot and kSerializable.
MomentRule moment_rule(Strength strength);

// All arcs of the graph whose edges count along with it, sessions and time, between moments and,
// behind them, waypoints.
std::vector<Arc> arcs_of(const OrderGraph& graph, const MomentRule& rule, Along along);

// A graph of moments, to be walked.
class MomentGraph {
 public:
  MomentGraph(uint32_t nodes, const std::vector<Arc>& arcs);

  uint32_t nodes() const { return static_cast<uint32_t>(first_.size() - 1); }
  std::span<const uint32_t> after(uint32_t node) const {
    return std::span(to_).subspan(first_[node], first_[node + 1] - first_[node]);
  }
  // Each before those that it leads to, and where that leaves a choice, by these numbers of all
  // nodes. Empty if there is a circle.
  std::vector<uint32_t> order_by(const std::vector<uint64_t>& when) const;

 private:
  std::vector<uint32_t> first_;
  std::vector<uint32_t> to_;
};

}  // namespace seedbed
