// Invariants:
//   1. The pieces form a circular list with the sentinel 0. order_ has them in the same order,
//      weighted by their visible characters.
//   2. names_ has the pieces by run and offset. Each character of a run is in exactly one piece.
//   3. A visible piece has at most kMaxLength characters, so a scan within it takes constant time.
#include "protocols/parts/text/pieces.h"

#include <algorithm>
#include <tuple>

#include "protocols/parts/text/characters.h"
#include "sim/core/check.h"

namespace seedbed::text {
namespace {

constexpr uint32_t kMaxLength = 256;
// The store is compacted when its garbage exceeds its live bytes by more than this.
constexpr size_t kSlack = 4096;
constexpr size_t kLargestStore = UINT32_MAX;

// Returns the byte offset of character `offset` in `text`, which has `length` characters.
uint32_t byte_of(std::string_view text, uint32_t length, uint32_t offset) {
  return text.size() == length ? offset : static_cast<uint32_t>(bytes_of(text, offset));
}

}  // namespace

std::string Pieces::text() const {
  std::string text;
  text.reserve(live_);
  for (Item at = pieces_[0].next; at != 0; at = pieces_[at].next) text += text_of(pieces_[at]);
  return text;
}

Pieces::Spot Pieces::at(uint32_t position) {
  const SplayTree::Found found = order_.find(position);
  return {found.item, found.distance};
}

Pieces::Item Pieces::holder(const Place& place) {
  return names_.last_where([&](Item item) {
    const Place& first = pieces_[item].first;
    return std::tie(first.run, first.offset) <= std::tie(place.run, place.offset);
  });
}

bool Pieces::before(const Place& a, const Place& b) {
  const Item piece = holder(a);
  const Item other = holder(b);
  return piece == other ? a.offset < b.offset : order_.before(piece, other);
}

Pieces::Item Pieces::split(Item piece, uint32_t offset) {
  Piece& left = pieces_[piece];
  if (offset == 0) return left.previous;
  if (offset == left.length) return piece;
  const uint32_t byte = left.erased() ? 0 : byte_of(text_of(left), left.length, offset);
  const Piece right{.first = {left.first.run, left.first.offset + offset},
                    .length = left.length - offset,
                    .text = left.text + byte,
                    .bytes = left.bytes - byte};
  left.length = offset;
  left.bytes = byte;
  if (!left.erased()) order_.set_weight(piece, offset);
  add(piece, right, piece);
  return piece;
}

Pieces::Item Pieces::insert(Item after, const Place& first, uint32_t count, std::string_view text) {
  CHECK(store_.size() + text.size() <= kLargestStore);
  Piece more{.first = first};
  for (uint32_t left = count; left > 0; left -= more.length, more.first.offset += more.length) {
    more.length = text.empty() ? left : std::min(left, kMaxLength);
    more.bytes = byte_of(text, left, more.length);
    Piece& last = pieces_[after];
    if (after != 0 && can_join(last, more)) {
      if (!last.erased()) move_to_end_of_store(last);
      last.length += more.length;
      last.bytes += more.bytes;
      if (!last.erased()) order_.set_weight(after, last.length);
    } else {
      more.text = static_cast<uint32_t>(store_.size());
      after = add(after, more, holder(more.first));
    }
    store_ += text.substr(0, more.bytes);
    live_ += more.bytes;
    text.remove_prefix(more.bytes);
  }
  compact_store();
  return after;
}

void Pieces::erase(Item piece, uint32_t offset, uint32_t count) {
  if (move_border(piece, offset, count)) return compact_store();
  split(piece, offset + count);
  if (offset > 0) piece = pieces_[split(piece, offset)].next;
  Piece& erased = pieces_[piece];
  live_ -= erased.bytes;
  erased.bytes = 0;
  order_.set_weight(piece, 0);
  join(piece);
  join(erased.previous);
  compact_store();
}

bool Pieces::move_border(Item item, uint32_t offset, uint32_t count) {
  Piece& piece = pieces_[item];
  if (count == piece.length) return false;
  Piece& previous = pieces_[piece.previous];
  Piece& next = pieces_[piece.next];
  uint32_t bytes = 0;
  if (offset == 0 && previous.erased() && is_next(previous, piece)) {
    bytes = byte_of(text_of(piece), piece.length, count);
    previous.length += count;
    piece.first.offset += count;
    piece.text += bytes;
  } else if (offset + count == piece.length && next.erased() && is_next(piece, next)) {
    bytes = piece.bytes - byte_of(text_of(piece), piece.length, offset);
    next.first.offset -= count;
    next.length += count;
  } else {
    return false;
  }
  piece.length -= count;
  piece.bytes -= bytes;
  live_ -= bytes;
  order_.set_weight(item, piece.length);
  return true;
}

void Pieces::join(Item piece) {
  Piece& left = pieces_[piece];
  const Item next = left.next;
  if (piece == 0 || next == 0 || !can_join(left, pieces_[next])) return;
  const Piece right = pieces_[next];
  if (!left.erased() && left.text + left.bytes != right.text) return;
  remove(next);
  left.length += right.length;
  left.bytes += right.bytes;
  if (!left.erased()) order_.set_weight(piece, left.length);
}

size_t Pieces::bytes() const {
  return store_.capacity() + pieces_.capacity() * sizeof(Piece) + order_.bytes() + names_.bytes();
}

bool Pieces::is_next(const Piece& piece, const Piece& next) {
  return piece.first.run == next.first.run &&
         piece.first.offset + piece.length == next.first.offset;
}

bool Pieces::can_join(const Piece& piece, const Piece& next) {
  return is_next(piece, next) && piece.erased() == next.erased() &&
         (piece.erased() || piece.length + next.length <= kMaxLength);
}

Pieces::Item Pieces::add(Item after, const Piece& piece, Item before_by_name) {
  Item item = unused_;
  if (item == 0) {
    item = static_cast<Item>(pieces_.size());
    pieces_.emplace_back();
  } else {
    unused_ = pieces_[item].next;
  }
  pieces_[item] = piece;
  pieces_[item].previous = after;
  pieces_[item].next = pieces_[after].next;
  pieces_[pieces_[after].next].previous = item;
  pieces_[after].next = item;
  order_.insert_after(after, item, piece.erased() ? 0 : piece.length);
  names_.insert_after(before_by_name, item, 0);
  return item;
}

void Pieces::remove(Item piece) {
  Piece& removed = pieces_[piece];
  pieces_[removed.previous].next = removed.next;
  pieces_[removed.next].previous = removed.previous;
  order_.erase(piece);
  names_.erase(piece);
  removed = {.next = unused_};
  unused_ = piece;
}

void Pieces::move_to_end_of_store(Piece& piece) {
  if (piece.text + piece.bytes == store_.size()) return;
  const auto end = static_cast<uint32_t>(store_.size());
  store_.append(store_, piece.text, piece.bytes);
  piece.text = end;
}

void Pieces::compact_store() {
  if (store_.size() <= 2 * live_ + kSlack) return;
  std::string tidy = text();
  uint32_t at = 0;
  for (Item item = pieces_[0].next; item != 0; item = pieces_[item].next) {
    pieces_[item].text = at;
    at += pieces_[item].bytes;
  }
  store_ = std::move(tidy);
}

}  // namespace seedbed::text
