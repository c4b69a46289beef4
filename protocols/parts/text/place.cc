// The position of a remote insertion: FugueMax, definition 6 of the paper.
//
// The paper defines a tree. A character is a right child of its left origin, unless that origin
// already had a right child when the character was typed. It is then a left child of its right
// origin. Left siblings are ordered by id. Right siblings are in reverse order of their right
// origins, with ties broken by id. The text is the in-order traversal of the tree.
//
// This code stores only the traversal, as a list of pieces, and infers the edges from the origins.
// Characters with the same left origin are right siblings, or left descendants of such a sibling.
// Left siblings also share their right origin.
#include "protocols/parts/text/text.h"

namespace seedbed::text {

Place Text::left_origin(const Place& place) const {
  if (place.offset > 0) return {place.run, place.offset - 1};
  return runs_[place.run].left;
}

Pieces::Item Text::place(const Run& run, Pieces::Item left) {
  const Pieces::Item next = pieces_[left].next;
  // No concurrent insertion lies between the two origins.
  if (pieces_[next].first == run.right) return left;
  // The run is the only left child of its right origin. Another would end just before that origin.
  if (run.right.run != 0 && left_origin(run.right) == run.left) {
    const Pieces::Item before = pieces_[pieces_.holder(run.right)].previous;
    if (runs_[pieces_[before].first.run].right != run.right) return before;
  }
  return among_siblings(run, left);
}

Pieces::Item Text::among_siblings(const Run& run, Pieces::Item left) {
  // A sibling with an earlier right origin goes after the run. But an apparent sibling may be a
  // left descendant of a later sibling that precedes the run. So `found` stays a candidate until
  // the next sibling decides.
  Pieces::Item found = left;
  bool sure = true;
  Pieces::Item last = left;
  for (Pieces::Item at = pieces_[left].next; at != 0; last = at, at = pieces_[at].next) {
    if (sure) found = last;
    const Place& first = pieces_[at].first;
    if (first == run.right) return found;
    const Place origin = left_origin(first);
    if (origin == run.left) {
      const Run& sibling = runs_[first.run];
      if (sibling.right == run.right || !rules_.right_origins_decide()) {
        if (rules_.goes_first(run.dot, sibling.dot)) return found;
        sure = true;
      } else {
        sure = ends_before(run.right, sibling.right);
      }
    } else if (starts_before(origin, run.left)) {
      return found;  // the scan has left the subtree of the left origin
    }
  }
  return sure ? last : found;
}

bool Text::starts_before(const Place& a, const Place& b) {
  return b.run != 0 && (a.run == 0 || pieces_.before(a, b));
}

bool Text::ends_before(const Place& a, const Place& b) {
  return a.run != 0 && (b.run == 0 || pieces_.before(a, b));
}

}  // namespace seedbed::text
