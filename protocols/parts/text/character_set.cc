#include "protocols/parts/text/character_set.h"

#include <algorithm>
#include <iterator>

namespace seedbed::text {
namespace {

// Returns the offset one past the end of a range.
uint64_t end_of(const Character& first, uint32_t count) { return uint64_t{first.offset} + count; }

}  // namespace

bool CharacterSet::add(const Character& first, uint32_t count) {
  if (count == 0) return false;
  uint64_t begin = first.offset;
  uint64_t end = end_of(first, count);
  auto at = ranges_.upper_bound(first);
  if (at != ranges_.begin()) {
    const auto before = std::prev(at);
    if (before->first.run == first.run && end_of(before->first, before->second) >= begin) {
      if (end_of(before->first, before->second) >= end) return false;
      at = before;
    }
  }
  // Merges all overlapping and adjacent ranges into one.
  while (at != ranges_.end() && at->first.run == first.run && at->first.offset <= end) {
    begin = std::min<uint64_t>(begin, at->first.offset);
    end = std::max(end, end_of(at->first, at->second));
    at = ranges_.erase(at);
  }
  const Character start{first.run, static_cast<uint32_t>(begin)};
  ranges_.emplace_hint(at, start, static_cast<uint32_t>(end - begin));
  return true;
}

std::optional<std::pair<Character, uint32_t>> CharacterSet::take(const Character& first,
                                                                 uint32_t count) {
  const uint64_t end = end_of(first, count);
  auto at = ranges_.upper_bound(first);
  if (at != ranges_.begin() && std::prev(at)->first.run == first.run &&
      end_of(std::prev(at)->first, std::prev(at)->second) > first.offset) {
    --at;
  }
  if (at == ranges_.end() || at->first.run != first.run || at->first.offset >= end) {
    return std::nullopt;
  }
  const auto [start, length] = *at;
  ranges_.erase(at);
  const Character taken{first.run, std::max(start.offset, first.offset)};
  const uint64_t until = std::min(end, end_of(start, length));
  if (start < taken) ranges_.emplace(start, taken.offset - start.offset);
  if (until < end_of(start, length)) {
    ranges_.emplace(Character{first.run, static_cast<uint32_t>(until)},
                    static_cast<uint32_t>(end_of(start, length) - until));
  }
  return std::pair{taken, static_cast<uint32_t>(until - taken.offset)};
}

size_t CharacterSet::size() const {
  size_t size = 0;
  for (const auto& [first, count] : ranges_) size += count;
  return size;
}

}  // namespace seedbed::text
