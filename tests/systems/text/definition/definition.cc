#include "tests/systems/text/definition/definition.h"

#include <algorithm>

namespace seedbed::text {
namespace {

int find(const std::vector<int>& list, int edit) {
  return static_cast<int>(std::find(list.begin(), list.end(), edit) - list.begin());
}

// A negative edit stands for the start or the end, which every list has.
bool is_in(const std::vector<int>& list, int edit) {
  return edit < 0 || std::find(list.begin(), list.end(), edit) != list.end();
}

}  // namespace

struct Definition::Children {
  std::vector<int> left, right;
};

int Definition::insert(int replica, const View& seen, size_t position) {
  const std::vector<int> all = list(seen);
  Edit edit{.replica = replica, .seen = seen};
  if (position > 0) edit.left_origin = text(seen)[position - 1];
  const size_t next = edit.left_origin == kNone ? 0 : find(all, edit.left_origin) + 1;
  if (next < all.size()) edit.right_origin = all[next];
  // Algorithm 1: a right child of the left origin, unless that already has right children.
  const bool taken = std::any_of(all.begin(), all.end(), [&](int other) {
    return edits_[other].parent == edit.left_origin && edits_[other].side == Side::kRight;
  });
  edit.parent = taken ? edit.right_origin : edit.left_origin;
  edit.side = taken ? Side::kLeft : Side::kRight;
  edits_.push_back(edit);
  return size() - 1;
}

int Definition::erase(int replica, const View& seen, size_t position) {
  edits_.push_back({.replica = replica, .seen = seen, .erased = text(seen)[position]});
  return size() - 1;
}

void Definition::walk(const std::vector<Children>& tree, int node, std::vector<int>& list) const {
  for (const int child : tree[node + 1].left) walk(tree, child, list);
  if (node != kNone) list.push_back(node);
  for (const int child : tree[node + 1].right) walk(tree, child, list);
}

std::vector<int> Definition::list(const View& seen) const {
  std::vector<Children> tree(edits_.size() + 1);  // the root is the start, kNone
  std::vector<int> list;
  for (int edit = 0; edit < size(); ++edit) {
    if (!seen[edit] || erases(edit)) continue;
    const Edit& it = edits_[edit];
    if (!is_in(list, it.left_origin) || !is_in(list, it.right_origin)) continue;
    Children& parent = tree[it.parent + 1];
    auto& siblings = it.side == Side::kLeft ? parent.left : parent.right;
    // Definition 6: right children are in reverse order of their right origins; ties go by id.
    const auto after = [&](int sibling) {
      const int right = find(list, it.right_origin);
      const int other = find(list, edits_[sibling].right_origin);  // the end comes last
      if (it.side == Side::kRight && right != other) return other > right;
      return edits_[sibling].replica < it.replica;
    };
    siblings.insert(std::find_if_not(siblings.begin(), siblings.end(), after), edit);
    list.clear();
    walk(tree, kNone, list);
  }
  return list;
}

std::vector<int> Definition::text(const View& seen) const {
  std::vector<int> text = list(seen);
  for (int edit = 0; edit < size(); ++edit) {
    if (seen[edit] && erases(edit)) std::erase(text, edits_[edit].erased);
  }
  return text;
}

bool Definition::descends(int edit, int from) const {
  while (edit != kNone && edit != from) edit = edits_[edit].left_origin;
  return edit == from;
}

std::string Definition::interleaved(const std::vector<int>& list) const {
  const int size = static_cast<int>(list.size());
  for (int at = 0; at < size; ++at) {
    const Edit& edit = edits_[list[at]];
    const auto same_left = [&](int other) { return edits_[other].left_origin == edit.left_origin; };
    const auto same_right = [&](int other) {
      return edits_[other].right_origin == edit.right_origin;
    };
    const auto here = list.begin() + at;
    // 1. The first character with a given left origin directly follows that origin.
    const int left = edit.left_origin == kNone ? -1 : find(list, edit.left_origin);
    if (std::none_of(list.begin(), here, same_left) && at != left + 1) return "forwards";
    // 2. The last character with a given right origin directly precedes it, unless 1 forbids that.
    const int right = edit.right_origin == kNone ? size : find(list, edit.right_origin);
    if (std::none_of(here + 1, list.end(), same_right) && at != right - 1) {
      const bool other_left = right < size && edits_[list[right]].left_origin != edit.left_origin;
      const bool between = std::any_of(list.begin() + left + 1, list.begin() + right,
                                       [&](int c) { return !descends(c, edit.left_origin); });
      if (!other_left || !between) return "backwards";
    }
    // 3. Of two characters with the same origins, the one with the smaller id comes first.
    for (auto other = here + 1; other != list.end(); ++other) {
      if (same_left(*other) && same_right(*other) && edits_[*other].replica < edit.replica) {
        return "names";
      }
    }
  }
  return "";
}

}  // namespace seedbed::text
