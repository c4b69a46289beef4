// A reference implementation of FugueMax that follows the paper character by character. It is slow,
// and short enough to be checked against the paper. It also tests a list for maximal
// non-interleaving, the property that the paper proves.
//
//   Definition all;
//   const int a = all.insert(1, {}, 0);       // replica 1 inserts at 0 into an empty view
//   const int b = all.insert(2, {}, 0);
//   all.list(View().set(a).set(b));           // {a, b}: the smaller replica comes first
#pragma once

#include <bitset>
#include <cstddef>
#include <string>
#include <vector>

namespace seedbed::text {

// The set of edits that a replica has received. Its size limits the edits of a Definition.
using View = std::bitset<1024>;

class Definition {
 public:
  // An edit inserts or deletes one character, at `position` in the text of the view `seen`. Both
  // functions return the number of the new edit.
  int insert(int replica, const View& seen, size_t position);
  int erase(int replica, const View& seen, size_t position);

  // Returns the inserted characters of `seen` in list order, including tombstones. Omits a
  // character whose origin is missing.
  std::vector<int> list(const View& seen) const;
  // Like list(), without the tombstones.
  std::vector<int> text(const View& seen) const;

  int size() const { return static_cast<int>(edits_.size()); }
  int replica(int edit) const { return edits_[edit].replica; }
  const View& seen_by(int edit) const { return edits_[edit].seen; }
  bool erases(int edit) const { return edits_[edit].erased >= 0; }

  // Returns the condition of maximal non-interleaving (definition 4) that `list` violates:
  // "forwards", "backwards" or "names". Returns "" if it violates none.
  std::string interleaved(const std::vector<int>& list) const;

 private:
  static constexpr int kNone = -1;  // the start or the end
  enum class Side { kLeft, kRight };
  struct Edit {
    int replica = 0;
    View seen;
    int erased = kNone;
    int left_origin = kNone;
    int right_origin = kNone;
    int parent = kNone;
    Side side = Side::kRight;
  };
  struct Children;

  bool descends(int edit, int from) const;  // in the tree of left origins
  void walk(const std::vector<Children>& tree, int node, std::vector<int>& list) const;

  std::vector<Edit> edits_;
};

}  // namespace seedbed::text
