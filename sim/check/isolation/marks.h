// Marks: which of some marked moments can be reached from where, all found out in one walk.
//
//   const Marks marks(graph, order, {{.node = 7, .bit = 0}}, 1);
//   marks.is_ahead(3, 0);        // from node 3 some way leads to node 7
#pragma once

#include <cstdint>
#include <vector>

#include "sim/check/isolation/moments.h"

namespace seedbed {

struct Mark {
  uint32_t node = 0;
  uint32_t bit = 0;  // several nodes may have the same
};

class Marks {
 public:
  // `order` has each node of the graph before those that it leads to.
  Marks(const MomentGraph& graph, const std::vector<uint32_t>& order,
        const std::vector<Mark>& marks, uint32_t bits);

  // A node is not ahead of itself.
  bool is_ahead(uint32_t node, uint32_t bit) const {
    return (ahead_[size_t{node} * words_ + bit / 64] >> (bit % 64) & 1) != 0;
  }
  // The same for 64 bits from that one on. Beyond the last there are zeros.
  uint64_t ahead_from(uint32_t node, uint32_t bit) const {
    const uint64_t* word = &ahead_[size_t{node} * words_ + bit / 64];
    const bool straddles = bit % 64 != 0 && bit / 64 + 1 < words_;
    return word[0] >> (bit % 64) | (straddles ? word[1] << (64 - bit % 64) : 0);
  }

 private:
  size_t words_;
  std::vector<uint64_t> ahead_;  // a row for each node
};

}  // namespace seedbed
