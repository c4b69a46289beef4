// Text: a sequence CRDT for collaborative editing. Replicas that have applied the same changes, in
// any order and any number of times, have the same text.
//
//   Text mine, yours;
//   yours.apply(mine.insert({me, 1}, 0, "fugue"));
//   const Change louder = yours.insert({you, 1}, 5, "!");
//   const Change capital = mine.insert({me, 2}, 0, "F");
//   mine.apply(mine.erase({me, 3}, 1, 1));
//   mine.apply(louder);                              // "Fugue!"
//
// Concurrent edits merge as follows:
//   - Insertions at the same position are not interleaved, whether they were typed forwards or
//     backwards. The text of the replica with the smaller id comes first.
//   - An insertion into a concurrently deleted range is kept, at its position.
//   - A character that both replicas delete is deleted once.
//   - If both replicas replace the same word, both new words are kept.
// A deleted character never reappears. Characters are code points: a merge never splits one, but it
// can split a grapheme cluster.
//
// The algorithm is FugueMax: Weidner, Kleppmann: "The Art of the Fugue: Minimizing Interleaving in
// Collaborative Text Editing", IEEE TPDS 36(11), 2025. It is maximally non-interleaving (theorem
// 9), and all algorithms with that property give the same order (theorem 10). In this code,
//   - insert() chooses the left and the right origin (algorithm 1);
//   - place.cc orders siblings when a remote insertion arrives (definition 6);
//   - runs and pieces store consecutively typed characters together (section 5).
//
// Text is a plain value without clocks or I/O. It does not record which update deleted a character,
// so a caller that sends deltas must keep the changes itself. To remove a text from a map, delete
// its content and keep the object, because other replicas may be inserting concurrently.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/parts/clocks/dot.h"
#include "protocols/parts/text/character_set.h"
#include "protocols/parts/text/pieces.h"
#include "protocols/parts/text/rules.h"
#include "protocols/parts/text/text.pb.h"

namespace seedbed::text {

class Text {
 public:
  // `rules` selects a planted bug, for tests.
  explicit Text(Rules rules = Rules()) : rules_(rules) {}

  // Both functions edit the text and return the change to send to other replicas. `update` must be
  // a new dot of this replica, and the text must contain all of the replica's earlier updates.
  // `position` and `count` are clamped to the text. Bytes that are not valid UTF-8 become U+FFFD.
  Change insert(const Dot& update, size_t position, std::string_view text);
  Change erase(const Dot& update, size_t position, size_t count);

  // Applies a remote change. Returns false if it was a duplicate. A change that refers to a missing
  // character is buffered until that character arrives.
  bool apply(const Change& change);
  // Merges the state of `other`. Returns false if this text did not change.
  bool merge(const Text& other);

  std::string content() const { return pieces_.text(); }
  // The length in characters.
  size_t size() const { return pieces_.size(); }
  // The number of characters whose insertion or deletion is buffered.
  size_t waiting() const;

  // Returns the full state. Texts that have applied the same changes serialize to the same bytes.
  State state() const;
  // The inverse of state(). Returns nullopt if `state` is malformed.
  static std::optional<Text> from(const State& state, Rules rules = Rules());

  // Compares the full states, including tombstones and buffered changes.
  bool operator==(const Text& other) const;

  // The memory in use, in bytes.
  size_t memory() const;

 private:
  // Characters that one replica typed consecutively. Each but the first has its predecessor as left
  // origin, and all share the right origin.
  struct Run {
    Dot dot;
    Place left;  // the left origin of the first character
    Place right;
    uint32_t length = 0;
  };

  static Character named(const Name& name);
  uint32_t run_of(const Dot& dot) const;  // 0 if the run is unknown
  bool is_here(const Character& character) const;
  Place place_of(const Character& character) const;  // run 0 if the character is unknown
  uint32_t add_run(const Run& run);
  // Appends a range to the deletions of `change`.
  void append_erased(const Place& first, uint32_t count, Change& change) const;

  // In place.cc. Returns the piece after which `run` belongs. Its left origin ends the piece
  // `left`.
  Pieces::Item place(const Run& run, Pieces::Item left);
  Pieces::Item among_siblings(const Run& run, Pieces::Item left);
  Place left_origin(const Place& place) const;
  bool starts_before(const Place& a, const Place& b);  // for left origins: run 0 is the start
  bool ends_before(const Place& a, const Place& b);    // for right origins: run 0 is the end

  // Returns a character that must arrive before `change` can be integrated, if there is one.
  std::optional<Character> missing_for(const Change& change) const;
  // Integrates or buffers an insertion, and moves the changes that it unblocks to `ready`. Returns
  // false if it is a duplicate.
  bool integrate(const Change& change, std::vector<Change>& ready);
  void integrate_all(std::vector<Change> ready);
  // Appends `count` characters to `run`. They are tombstones if `text` is empty.
  void extend_run(uint32_t run, uint32_t count, std::string_view text, std::vector<Change>& ready);
  bool erase_range(const Character& first, uint32_t count);
  void wake(uint32_t run, uint32_t from, std::vector<Change>& ready);

  // In state.cc.
  friend class StateWriter;
  friend class StateReader;

  Rules rules_;
  Pieces pieces_;
  std::vector<Run> runs_ = std::vector<Run>(1);  // each run after those of its origins
  std::map<clocks::ReplicaId, std::vector<uint32_t>> runs_by_replica_;  // sorted by number
  // Buffered insertions, by the character that they wait for and then by their first character.
  std::map<Character, std::map<Character, Change>> waiting_;
  CharacterSet erased_ahead_;
};

}  // namespace seedbed::text
