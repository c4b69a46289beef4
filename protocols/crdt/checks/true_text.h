// TrueText: the expected value of a text after a set of edits. It keeps one FugueMax tree of all
// inserted characters (Weidner, Kleppmann: "The Art of the Fugue", 2025, algorithm 1 and definition
// 6). A replica's text is the characters whose insertion it has seen and whose deletion it has not.
//
// It shares no code with protocols/parts/text/text.h. A test compares it with the literal
// definition in tests/systems/text/definition/definition.h, which is too slow for long runs.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "protocols/parts/clocks/version_vector.h"

namespace seedbed::crdt {

struct Deed;

class TrueText {
 public:
  // `deed` is an "insert" or an "erase". Takes time in proportion to the characters ever typed.
  void add(const Deed& deed);
  // Removes an edit that a crash has lost.
  void forget(const clocks::Dot& dot);
  // The text of a replica that has seen that version.
  std::string value(const clocks::VersionVector& seen) const;

  // Like the above, with a list of edits in place of a version. The list must be causally closed.
  using Deeds = std::vector<const Deed*>;
  void add(const Deed& deed, const Deeds& seen);
  std::string value(const Deeds& seen) const;

 private:
  static constexpr size_t kRoot = 0;  // the start of the text; as a right origin, its end

  struct Edit {
    clocks::Dot dot;
    bool lost = false;
  };
  struct Character {
    std::string bytes;
    size_t typed_by = 0;  // an index into edits_
    size_t right_origin = kRoot;
    std::vector<size_t> erased_by = {};
    std::vector<size_t> left = {};  // children, in the order of the text
    std::vector<size_t> right = {};
  };
  using View = std::vector<bool>;  // for each edit, whether a replica has seen it

  View view_of(const clocks::VersionVector& seen) const;
  // The characters that are typed and not erased in `view`, in order.
  std::vector<size_t> text_in(const View& view) const;
  // Adds the characters of the latest edit, after the character `left`.
  void insert(const std::string& text, size_t left, const View& view);
  void attach(size_t character, size_t parent, bool on_the_right);
  size_t rank_of_right_origin(size_t character) const;
  void update_order();

  std::vector<Edit> edits_;
  std::map<clocks::Dot, size_t> edit_of_;
  std::vector<Character> characters_ = std::vector<Character>(1);
  std::vector<size_t> order_ = {kRoot};  // all characters, in the order of the text
  std::vector<size_t> rank_ = {0};       // the inverse of order_
};

}  // namespace seedbed::crdt
