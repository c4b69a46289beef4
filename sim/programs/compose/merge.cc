#include "sim/programs/compose/merge.h"

#include <utility>

namespace seedbed::compose_file {

void merge(Tree& earlier, Tree later) {
  const bool combines = later.tag == Tree::Tag::kNone && earlier.tag != Tree::Tag::kReset;
  if (combines && earlier.is_mapping() && (later.is_mapping() || later.is_null())) {
    for (Tree& entry : later.children()) {
      Tree& target = earlier.entry(entry.key);
      merge(target, std::move(entry));
    }
  } else if (combines && earlier.is_list()) {
    for (Tree& item : later.as_list()) earlier.append(std::move(item));
  } else {
    later.key = earlier.key;
    earlier = std::move(later);
  }
}

void remove_reset_values(Tree& tree) {
  tree.erase_if([](const Tree& child) { return child.tag == Tree::Tag::kReset; });
  for (Tree& child : tree.children()) remove_reset_values(child);
}

}  // namespace seedbed::compose_file
