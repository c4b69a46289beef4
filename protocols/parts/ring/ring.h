// Ring: consistent hashing (Karger et al., STOC 1997) with weighted virtual nodes and preference
// lists (DeCandia et al., "Dynamo", SOSP 2007, sections 4.2 and 4.3). Pure: equal members give an
// equal ring on every machine, in whatever order they joined.
//
//   const Ring before({{.id = 1}, {.id = 2}, {.id = 3, .weight = 2}}, 64);
//   before.preference_list(position_of("cart"), 2);          // two distinct members
//   const Ring after = before.with({.id = 4});
//   for (const Move& move : moves(before, after)) copy(move.range, move.from, move.to);
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace seedbed::ring {

using Position = uint64_t;
using MemberId = uint32_t;  // a machine or a shard
inline constexpr Position kLastPosition = std::numeric_limits<Position>::max();

// Where a key lies on the ring. The values never change.
Position position_of(std::string_view key);

// The positions from `first` through `last`. A range never wraps around.
struct Range {
  Position first = 0;
  Position last = kLastPosition;

  bool contains(Position position) const { return first <= position && position <= last; }
  auto operator<=>(const Range&) const = default;
};

struct Member {
  MemberId id = 0;
  uint32_t weight = 1;  // multiplies its number of virtual nodes; at least 1
  uint32_t zone = 0;

  auto operator<=>(const Member&) const = default;
};

// A virtual node. It owns the positions after the previous token, through its own. Of several
// tokens at one position, that of the smallest member comes first.
struct Token {
  Position position = 0;
  MemberId owner = 0;

  auto operator<=>(const Token&) const = default;
};

class Ring {
 public:
  Ring() = default;
  // Gives each member `virtual_nodes` tokens for each unit of its weight. Ids must be distinct.
  Ring(std::vector<Member> members, uint32_t virtual_nodes);

  bool empty() const { return members_.empty(); }
  bool contains(MemberId id) const;
  uint32_t virtual_nodes() const { return virtual_nodes_; }
  const std::vector<Member>& members() const { return members_; }  // sorted by id
  const std::vector<Token>& tokens() const { return tokens_; }     // sorted

  // The member of the first token at or after `position`. The ring must not be empty.
  MemberId owner(Position position) const;
  // Up to `count` distinct members, clockwise from `position`: first one of each zone, then the
  // others. A shorter list is a prefix of a longer one, and the owner comes first.
  std::vector<MemberId> preference_list(Position position, size_t count) const;
  // Sorted ranges that cover all positions. Within each, all positions have one preference list.
  std::vector<Range> ranges() const;

  // Adds a member that the ring does not contain. Keys move only to that member.
  Ring with(const Member& member) const;
  // Removes a member. Only its keys move.
  Ring without(MemberId id) const;
  // Adds `member`, which takes over the lower half of each range of `parent`.
  Ring split(MemberId parent, const Member& member) const;
  // Removes `id`, and gives all its ranges to `heir`.
  Ring merged(MemberId id, MemberId heir) const;

  std::string bytes() const;
  // Returns nothing if `bytes` is not the encoding of a valid ring.
  static std::optional<Ring> from_bytes(std::string_view bytes);

  bool operator==(const Ring&) const = default;

 private:
  size_t first_token_from(Position position) const;
  const Member* find(MemberId id) const;
  void add_member(const Member& member);
  void add_tokens(const Member& member);

  uint32_t virtual_nodes_ = 1;
  std::vector<Member> members_;
  std::vector<Token> tokens_;  // each member has at least one
};

// A range whose replicas differ between two rings.
struct Move {
  Range range;
  std::vector<MemberId> from;  // its preference list in the old ring
  std::vector<MemberId> to;    // and in the new one

  bool operator==(const Move&) const = default;
};

// The ranges whose first `replicas` members differ between the rings, as sets. They are sorted, and
// neighbours with the same lists are joined.
std::vector<Move> moves(const Ring& before, const Ring& after, size_t replicas = 1);

}  // namespace seedbed::ring
