// Marks: reachability from every node to a set of marked nodes, computed in one traversal.
//
//   const Marks marks(graph, order, {{.node = 7, .bit = 0}}, 1);
//   marks.is_ahead(3, 0);        // node 7 is reachable from node 3
#pragma once

#include <cstdint>
#include <vector>

#include "sim/check/isolation/moments.h"

namespace seedbed {

struct Mark {
  uint32_t node = 0;
  uint32_t bit = 0;  // several nodes may share a bit
};

class Marks {
 public:
  // `order` is a topological order of `graph`.
  Marks(const MomentGraph& graph, const std::vector<uint32_t>& order,
        const std::vector<Mark>& marks, uint32_t bits);

  // Whether a non-empty path leads from `node` to a node marked with `bit`.
  bool is_ahead(uint32_t node, uint32_t bit) const {
    return (ahead_[size_t{node} * words_ + bit / 64] >> (bit % 64) & 1) != 0;
  }
  // is_ahead() for the 64 bits starting at `bit`, padded with zeros.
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
