// Pieces: a piece table of all characters ever inserted into a text, in list order. A deleted
// character stays as a tombstone without content. The class knows nothing of replicas: the caller
// chooses each position, and addresses a character by run number and offset.
//
//   Pieces pieces;
//   pieces.insert(0, {1, 0}, 5, "hello");     // run 1 begins the text
//   pieces.erase(pieces.holder({1, 4}), 4, 1);
//   pieces.text();                            // "hell"
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/parts/text/splay_tree.h"

namespace seedbed::text {

// The address of a character within one Text. Run numbers are local to that Text.
struct Place {
  uint32_t run = 0;  // 0 stands for the start or the end of the text
  uint32_t offset = 0;

  bool operator==(const Place&) const = default;
};

class Pieces {
 public:
  using Item = SplayTree::Item;

  // Consecutive characters of one run that are either all visible or all deleted.
  struct Piece {
    Place first;
    uint32_t length = 0;
    uint32_t text = 0;   // the offset of the content in store_
    uint32_t bytes = 0;  // 0 if the characters are erased
    Item next = 0;
    Item previous = 0;

    bool erased() const { return bytes == 0; }
    Place last() const { return {first.run, first.offset + length - 1}; }
  };
  struct Spot {
    Item piece = 0;
    uint32_t offset = 0;
  };

  // The number of visible characters.
  uint32_t size() const { return order_.weight(); }
  // Item 0 is the sentinel of a circular list: its `next` is the first piece.
  const Piece& operator[](Item piece) const { return pieces_[piece]; }
  std::string_view text_of(const Piece& piece) const {
    return std::string_view(store_).substr(piece.text, piece.bytes);
  }
  std::string text() const;

  // Finds the visible character at `position`, which must be less than size().
  Spot at(uint32_t position);
  // Returns the piece that contains `place`.
  Item holder(const Place& place);
  // True if `a` precedes `b` in the text.
  bool before(const Place& a, const Place& b);

  // Splits `piece` at `offset`, unless one half would be empty. Returns the piece that ends just
  // before `offset`.
  Item split(Item piece, uint32_t offset);
  // Inserts `count` characters after the piece `after`; tombstones if `text` is empty. Returns the
  // piece that holds the last of them, which is `after` itself if they extend that piece.
  Item insert(Item after, const Place& first, uint32_t count, std::string_view text);
  // Deletes `count` characters of `piece` from `offset` on. The piece must be visible.
  void erase(Item piece, uint32_t offset, uint32_t count);
  // Merges `piece` with its successor, if the successor continues it.
  void join(Item piece);

  // The memory in use, in bytes.
  size_t bytes() const;

 private:
  // `before_by_name` is the predecessor of the new piece in names_.
  Item add(Item after, const Piece& piece, Item before_by_name);
  void remove(Item piece);
  // Deletes at one end of a piece by growing the adjacent tombstone of the same run. Returns false
  // if there is no such tombstone.
  bool move_border(Item item, uint32_t offset, uint32_t count);
  // True if the characters of `next` directly follow those of `piece` in their run.
  static bool is_next(const Piece& piece, const Piece& next);
  // True if is_next() holds and the two can be stored as one piece.
  static bool can_join(const Piece& piece, const Piece& next);
  void move_to_end_of_store(Piece& piece);
  void compact_store();

  SplayTree order_;
  SplayTree names_;  // the same pieces, by run and offset
  std::vector<Piece> pieces_ = std::vector<Piece>(1);
  Item unused_ = 0;    // the head of the free list, linked by `next`
  std::string store_;  // the content of all pieces, and garbage from deletions
  size_t live_ = 0;    // the bytes of store_ that are not garbage
};

}  // namespace seedbed::text
