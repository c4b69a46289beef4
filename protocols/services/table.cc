// Invariants:
//   1. Slots are sorted by key, and keys are unique.
//   2. Each byte of the pool belongs to one slot, or is counted as dead.
#include "protocols/services/table.h"

#include <algorithm>
#include <compare>

#include "sim/core/check.h"
#include "sim/core/hash.h"

namespace seedbed::services {
namespace {

constexpr size_t kHeadBytes = 15;
constexpr size_t kFirstSlots = 4;
// The pool is not compacted for fewer dead bytes than this.
constexpr size_t kFewBytes = 2048;

// Returns the first eight bytes, padded with zeros, as a number with the same sort order.
uint64_t word_of(std::string_view bytes) {
  return __builtin_bswap64(little_endian_word(bytes.data(), std::min<size_t>(bytes.size(), 8)));
}

}  // namespace

// The head ends with the length, so that of two keys with equal padded bytes the shorter sorts
// first.
SortedEntries::Key::Key(std::string_view key) {
  head.high = word_of(key);
  if (key.size() > 8) head.low = word_of(key.substr(8)) & ~uint64_t{0xff};
  head.low |= std::min(key.size(), kHeadBytes + 1);
  if (key.size() > kHeadBytes) text = key;
}

SortedEntries::Place SortedEntries::place_of(const Key& key) const {
  size_t first = 0;
  for (size_t last = slots_.size(); first < last;) {
    const size_t middle = (first + last) / 2;
    std::strong_ordering order = slots_[middle].head <=> key.head;
    if (std::is_eq(order) && !key.text.empty())
      order = ByteReader(at(middle)).string_view() <=> key.text;
    if (std::is_eq(order)) return {.index = middle, .found = true};
    if (std::is_lt(order)) {
      first = middle + 1;
    } else {
      last = middle;
    }
  }
  return {.index = first, .found = false};
}

void SortedEntries::enter(const Key& key, size_t offset) {
  CHECK(pool_.size() <= UINT32_MAX);
  const Slot slot{.head = key.head,
                  .offset = static_cast<uint32_t>(offset),
                  .size = static_cast<uint32_t>(pool_.size() - offset)};
  // A checkpoint lists its entries in order.
  if (!slots_.empty() && slots_.back().head < key.head) return slots_.push_back(slot);
  const auto [index, found] = place_of(key);
  if (found) {
    dead_ += std::exchange(slots_[index], slot).size;
    return compact_if_due();
  }
  slots_.reserve(kFirstSlots);
  slots_.insert(slots_.begin() + static_cast<std::ptrdiff_t>(index), slot);
}

void SortedEntries::erase(size_t first, size_t count) {
  const auto begin = slots_.begin() + static_cast<std::ptrdiff_t>(first);
  const auto end = begin + static_cast<std::ptrdiff_t>(count);
  for (auto slot = begin; slot != end; ++slot) dead_ += slot->size;
  slots_.erase(begin, end);
  compact_if_due();
}

void SortedEntries::compact_if_due() {
  if (slots_.empty()) {
    pool_.clear();
    dead_ = 0;
  }
  if (dead_ < kFewBytes || dead_ < pool_.size() / 2) return;
  ByteWriter pool;
  pool.reserve(pool_.size());
  for (Slot& slot : slots_) {
    pool.raw(bytes_of(slot));
    slot.offset = static_cast<uint32_t>(pool.size() - slot.size);
  }
  pool_ = std::move(pool);
  dead_ = 0;
}

void SortedEntries::write(ByteWriter& out) const {
  out.u64(slots_.size());
  for (const Slot& slot : slots_) out.raw(bytes_of(slot));
}

}  // namespace seedbed::services
