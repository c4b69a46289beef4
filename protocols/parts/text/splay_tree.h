// SplayTree: a sequence of numbered, weighted items. It finds the item at a cumulative weight, and
// compares the positions of two items, in amortised logarithmic time. Recently used items are near
// the root, so repeated edits at one position are fast.
//
//   SplayTree words;
//   words.insert_after(0, 1, 5);     // item 1 is the first, and weighs 5
//   words.insert_after(1, 2, 3);
//   words.find(6);                   // item 2, at distance 1 from its start
//
// Sleator, Tarjan: "Self-Adjusting Binary Search Trees", JACM 32(3), 1985.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <vector>

namespace seedbed::text {

class SplayTree {
 public:
  // Items have numbers from 1; 0 is none.
  using Item = uint32_t;

  struct Found {
    Item item = 0;
    uint32_t distance = 0;  // from the start of the item
  };

  uint32_t weight() const { return nodes_[root_].sum; }
  size_t bytes() const { return nodes_.capacity() * sizeof(Node); }  // memory in use

  // Inserts `item` directly after `before`, or at the front if `before` is 0.
  void insert_after(Item before, Item item, uint32_t weight);
  void erase(Item item);
  void set_weight(Item item, uint32_t weight);

  // Finds the item that covers the cumulative weight `distance`, which must be less than weight().
  Found find(uint32_t distance);
  // True if `a` precedes `b`. The two must differ.
  bool before(Item a, Item b);
  // Returns the last item that satisfies `holds`, or 0. The items that do must form a prefix.
  template <typename Predicate>
  Item last_where(Predicate holds) {
    Item best = 0;
    Item last = 0;
    for (Item at = root_; at != 0;) {
      last = at;
      const bool right = holds(at);
      if (right) best = at;
      at = nodes_[at].child[right ? 1 : 0];
    }
    if (last != 0) splay(last);
    return best;
  }

 private:
  struct Node {
    Item parent = 0;
    std::array<Item, 2> child{};  // left, right
    uint32_t sum = 0;             // the total weight of the subtree
  };

  // Moves `item` to the root.
  void splay(Item item);
  void rotate(Item item);
  void attach(Item parent, int side, Item child);
  void add_up(Item item, uint32_t weight);

  std::vector<Node> nodes_ = std::vector<Node>(1);  // node 0 stands for an empty subtree
  Item root_ = 0;
};

}  // namespace seedbed::text
