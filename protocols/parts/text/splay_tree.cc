#include "protocols/parts/text/splay_tree.h"

#include <algorithm>

namespace seedbed::text {

void SplayTree::attach(Item parent, int side, Item child) {
  nodes_[parent].child[side] = child;
  if (child != 0) nodes_[child].parent = parent;
}

void SplayTree::add_up(Item item, uint32_t weight) {
  Node& node = nodes_[item];
  node.sum = weight + nodes_[node.child[0]].sum + nodes_[node.child[1]].sum;
}

void SplayTree::rotate(Item item) {
  const Item parent = nodes_[item].parent;
  const Item above = nodes_[parent].parent;
  const int side = nodes_[parent].child[1] == item ? 1 : 0;
  const Item inner = nodes_[item].child[1 - side];
  // The item becomes the root of its parent's subtree, and takes over that subtree's weight.
  const uint32_t sum = nodes_[parent].sum;
  nodes_[parent].sum = sum - nodes_[item].sum + nodes_[inner].sum;
  nodes_[item].sum = sum;
  attach(parent, side, inner);
  if (above != 0) {
    attach(above, nodes_[above].child[1] == parent ? 1 : 0, item);
  } else {
    nodes_[item].parent = 0;
    root_ = item;
  }
  attach(item, 1 - side, parent);
}

void SplayTree::splay(Item item) {
  while (nodes_[item].parent != 0) {
    const Item parent = nodes_[item].parent;
    const Item above = nodes_[parent].parent;
    if (above != 0) {
      const bool straight = (nodes_[above].child[1] == parent) == (nodes_[parent].child[1] == item);
      rotate(straight ? parent : item);
    }
    rotate(item);
  }
}

void SplayTree::insert_after(Item before, Item item, uint32_t weight) {
  if (nodes_.size() <= item) nodes_.resize(size_t{item} + 1);
  nodes_[item] = Node();
  if (before == 0) {
    attach(item, 1, root_);
  } else {
    splay(before);
    const Item after = nodes_[before].child[1];
    nodes_[before].child[1] = 0;
    nodes_[before].sum -= nodes_[after].sum;
    attach(item, 0, before);
    attach(item, 1, after);
  }
  add_up(item, weight);
  root_ = item;
}

void SplayTree::erase(Item item) {
  splay(item);
  const auto [left, right] = nodes_[item].child;
  nodes_[left].parent = 0;
  nodes_[right].parent = 0;
  root_ = left == 0 ? right : left;
  if (left == 0 || right == 0) return;
  Item last = left;
  while (nodes_[last].child[1] != 0) last = nodes_[last].child[1];
  splay(last);
  attach(last, 1, right);
  nodes_[last].sum += nodes_[right].sum;
}

void SplayTree::set_weight(Item item, uint32_t weight) {
  splay(item);
  add_up(item, weight);
}

SplayTree::Found SplayTree::find(uint32_t distance) {
  Item at = root_;
  while (true) {
    const Node& node = nodes_[at];
    const uint32_t before = nodes_[node.child[0]].sum;
    const uint32_t own = node.sum - before - nodes_[node.child[1]].sum;
    if (distance < before) {
      at = node.child[0];
    } else if (distance - before < own) {
      splay(at);
      return {at, distance - before};
    } else {
      distance -= before + own;
      at = node.child[1];
    }
  }
}

bool SplayTree::before(Item a, Item b) {
  splay(a);
  splay(b);
  Item top = a;
  while (nodes_[top].parent != b) top = nodes_[top].parent;
  return nodes_[b].child[0] == top;
}

}  // namespace seedbed::text
