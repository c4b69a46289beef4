// Moments: the snapshot point at which a transaction reads, and the commit point at which its
// writes become visible. They coincide under serializability; under weaker levels the commit may be
// later. A level is satisfied if all moments can be totally ordered.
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

// The moments of two transactions that each kind of edge connects (Cerone, Gotsman: "Analysing
// Snapshot Isolation", PODC 2016; Biswas, Enea, OOPSLA 2019).
struct MomentRule {
  struct Ends {
    uint8_t leaves = 0;  // 0: snapshot, 1: commit
    uint8_t arrives = 0;
  };
  uint32_t moments = 1;  // per transaction
  std::array<Ends, kEdgeKinds> ends{};

  Arc arc(uint32_t from, uint32_t to, EdgeKind kind) const {
    const Ends& of = ends[static_cast<size_t>(kind)];
    return {from * moments + of.leaves, to * moments + of.arrives};
  }
};

// For kPrefix, kSnapshot and kSerializable.
MomentRule moment_rule(Strength strength);

// Converts the edges of `graph` to arcs between moments. `along` selects the session and real-time
// edges. Waypoints are numbered after the moments.
std::vector<Arc> arcs_of(const OrderGraph& graph, const MomentRule& rule, Along along);

// A graph of moments, stored as adjacency arrays.
class MomentGraph {
 public:
  MomentGraph(uint32_t nodes, const std::vector<Arc>& arcs);

  uint32_t nodes() const { return static_cast<uint32_t>(first_.size() - 1); }
  std::span<const uint32_t> after(uint32_t node) const {
    return std::span(to_).subspan(first_[node], first_[node + 1] - first_[node]);
  }
  // A topological order, with ties broken by `when[node]`. Empty if the graph has a cycle.
  std::vector<uint32_t> order_by(const std::vector<uint64_t>& when) const;

 private:
  std::vector<uint32_t> first_;
  std::vector<uint32_t> to_;
};

}  // namespace seedbed
