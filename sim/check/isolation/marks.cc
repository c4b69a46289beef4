#include "sim/check/isolation/marks.h"

namespace seedbed {

// Propagates the marks in reverse topological order.
Marks::Marks(const MomentGraph& graph, const std::vector<uint32_t>& order,
             const std::vector<Mark>& marks, uint32_t bits)
    : words_((size_t{bits} + 63) / 64), ahead_(size_t{graph.nodes()} * words_) {
  std::vector<uint32_t> first(graph.nodes() + 1, 0);
  for (const Mark& mark : marks) ++first[mark.node];
  for (uint32_t node = 0; node < graph.nodes(); ++node) first[node + 1] += first[node];
  std::vector<uint32_t> by_node(marks.size());  // the marks' bits, grouped by node
  for (const Mark& mark : marks) by_node[--first[mark.node]] = mark.bit;
  const size_t words = words_;  // a local copy, which stores to a row cannot alias
  for (size_t i = order.size(); i-- > 0;) {
    uint64_t* row = &ahead_[size_t{order[i]} * words_];
    for (const uint32_t next : graph.after(order[i])) {
      const uint64_t* its = &ahead_[size_t{next} * words_];
      for (size_t word = 0; word < words; ++word) row[word] |= its[word];
      for (uint32_t mark = first[next]; mark < first[next + 1]; ++mark) {
        row[by_node[mark] / 64] |= uint64_t{1} << by_node[mark] % 64;
      }
    }
  }
}

}  // namespace seedbed
