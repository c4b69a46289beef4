#include "protocols/parts/ring/ring.h"

#include <algorithm>
#include <utility>

#include "sim/core/check.h"
#include "sim/core/codec.h"
#include "sim/core/hash.h"

namespace seedbed::ring {
namespace {

bool has(const std::vector<uint32_t>& numbers, uint32_t number) {
  return std::find(numbers.begin(), numbers.end(), number) != numbers.end();
}

size_t count_zones(const std::vector<Member>& members, size_t at_most) {
  std::vector<uint32_t> zones;
  for (const Member& member : members) {
    if (zones.size() == at_most) break;
    if (!has(zones, member.zone)) zones.push_back(member.zone);
  }
  return zones.size();
}

// Cuts the ring after each of the sorted `tokens`.
std::vector<Range> ranges_between(const std::vector<Token>& tokens) {
  std::vector<Range> ranges;
  Position first = 0;
  for (const Token& token : tokens) {
    if (token.position == kLastPosition) break;
    if (token.position < first) continue;  // shares its position with the previous token
    ranges.push_back({.first = first, .last = token.position});
    first = token.position + 1;
  }
  ranges.push_back({.first = first, .last = kLastPosition});
  return ranges;
}

}  // namespace

Position position_of(std::string_view key) { return hash_bytes(key); }

Ring::Ring(std::vector<Member> members, uint32_t virtual_nodes) : virtual_nodes_(virtual_nodes) {
  CHECK(virtual_nodes > 0);
  std::sort(members.begin(), members.end());
  for (const Member& member : members) {
    add_member(member);
    add_tokens(member);
  }
  std::sort(tokens_.begin(), tokens_.end());
}

const Member* Ring::find(MemberId id) const {
  const auto found = std::partition_point(members_.begin(), members_.end(),
                                          [id](const Member& member) { return member.id < id; });
  return found != members_.end() && found->id == id ? &*found : nullptr;
}

bool Ring::contains(MemberId id) const { return find(id) != nullptr; }

size_t Ring::first_token_from(Position position) const {
  const auto found = std::lower_bound(tokens_.begin(), tokens_.end(), Token{.position = position});
  return found == tokens_.end() ? 0 : static_cast<size_t>(found - tokens_.begin());
}

MemberId Ring::owner(Position position) const {
  CHECK(!empty());
  return tokens_[first_token_from(position)].owner;
}

std::vector<MemberId> Ring::preference_list(Position position, size_t count) const {
  count = std::min(count, members_.size());
  const size_t zones_wanted = count_zones(members_, count);
  std::vector<MemberId> list;  // the first member of each zone
  std::vector<uint32_t> zones;
  std::vector<MemberId> others;
  for (size_t next = first_token_from(position); list.size() + others.size() < count; ++next) {
    const Member& member = *find(tokens_[next % tokens_.size()].owner);
    if (!has(zones, member.zone)) {
      zones.push_back(member.zone);
      list.push_back(member.id);
    } else if (others.size() < count - zones_wanted && !has(list, member.id) &&
               !has(others, member.id)) {
      others.push_back(member.id);
    }
  }
  list.insert(list.end(), others.begin(), others.end());
  return list;
}

std::vector<Range> Ring::ranges() const { return ranges_between(tokens_); }

void Ring::add_member(const Member& member) {
  CHECK(member.weight > 0 && !contains(member.id));
  members_.insert(std::upper_bound(members_.begin(), members_.end(), member), member);
}

void Ring::add_tokens(const Member& member) {
  const uint64_t count = uint64_t{member.weight} * virtual_nodes_;
  for (uint64_t index = 0; index < count; ++index) {
    tokens_.push_back({.position = scramble(mix(member.id, index)), .owner = member.id});
  }
}

Ring Ring::with(const Member& member) const {
  Ring ring = *this;
  ring.add_member(member);
  ring.add_tokens(member);
  std::sort(ring.tokens_.begin(), ring.tokens_.end());
  return ring;
}

Ring Ring::without(MemberId id) const {
  Ring ring = *this;
  std::erase_if(ring.members_, [id](const Member& member) { return member.id == id; });
  std::erase_if(ring.tokens_, [id](const Token& token) { return token.owner == id; });
  return ring;
}

Ring Ring::split(MemberId parent, const Member& member) const {
  CHECK(contains(parent));
  Ring ring = *this;
  ring.add_member(member);
  Position previous = tokens_.back().position;
  for (const Token& token : tokens_) {
    // The difference wraps around like the ring. A single token owns all of it.
    const Position width = tokens_.size() == 1 ? kLastPosition : token.position - previous;
    if (token.owner == parent && width >= 2) {
      ring.tokens_.push_back({.position = previous + width / 2, .owner = member.id});
    }
    previous = token.position;
  }
  CHECK(ring.tokens_.size() > tokens_.size());
  std::sort(ring.tokens_.begin(), ring.tokens_.end());
  return ring;
}

Ring Ring::merged(MemberId id, MemberId heir) const {
  CHECK(id != heir && contains(id) && contains(heir));
  Ring ring = *this;
  for (Token& token : ring.tokens_) {
    if (token.owner == id) token.owner = heir;
  }
  std::sort(ring.tokens_.begin(), ring.tokens_.end());
  return ring.without(id);
}

std::string Ring::bytes() const { return Codec::encode(virtual_nodes_, members_, tokens_); }

std::optional<Ring> Ring::from_bytes(std::string_view bytes) {
  Ring ring;
  if (!Codec::decode_into(bytes, ring.virtual_nodes_, ring.members_, ring.tokens_) ||
      ring.virtual_nodes_ == 0 || !std::is_sorted(ring.tokens_.begin(), ring.tokens_.end())) {
    return std::nullopt;
  }
  std::vector<MemberId> owners;
  owners.reserve(ring.tokens_.size());
  for (const Token& token : ring.tokens_) owners.push_back(token.owner);
  std::sort(owners.begin(), owners.end());
  owners.erase(std::unique(owners.begin(), owners.end()), owners.end());
  const auto is = [](MemberId id, const Member& member) {
    return id == member.id && member.weight > 0;
  };
  if (!std::equal(owners.begin(), owners.end(), ring.members_.begin(), ring.members_.end(), is)) {
    return std::nullopt;
  }
  return ring;
}

std::vector<Move> moves(const Ring& before, const Ring& after, size_t replicas) {
  std::vector<Token> cuts(before.tokens().size() + after.tokens().size());
  std::merge(before.tokens().begin(), before.tokens().end(), after.tokens().begin(),
             after.tokens().end(), cuts.begin());
  std::vector<Move> found;
  for (const Range& range : ranges_between(cuts)) {
    Move move{.range = range,
              .from = before.preference_list(range.last, replicas),
              .to = after.preference_list(range.last, replicas)};
    if (std::is_permutation(move.from.begin(), move.from.end(), move.to.begin(), move.to.end())) {
      continue;
    }
    if (!found.empty() && found.back().range.last + 1 == range.first &&
        found.back().from == move.from && found.back().to == move.to) {
      found.back().range.last = range.last;
    } else {
      found.push_back(std::move(move));
    }
  }
  return found;
}

}  // namespace seedbed::ring
