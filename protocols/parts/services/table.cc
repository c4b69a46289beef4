// Invariants:
//   1. Slots are sorted by key, and keys are unique.
//   2. Each byte of the pool belongs to one slot, or is counted as dead.
#include "protocols/parts/services/table.h"

#include <algorithm>
#include <cstring>

#include "sim/core/check.h"

namespace seedbed::services {
namespace {

constexpr size_t kFirstSlots = 4;
// The pool is not compacted for fewer dead bytes than this.
constexpr size_t kFewBytes = 2048;

using Wide = __uint128_t;

Wide wide(const SortedEntries::Head& head) { return Wide{head.high} << 64 | head.low; }

}  // namespace

SortedEntries::Place SortedEntries::place_of(const Key& key) const {
  if (slots_.empty()) return {};
  // A binary search without branches, as keys arrive in no predictable order.
  const Wide head = wide(key.head);
  const Slot* slot = slots_.data();
  for (size_t left = slots_.size(); left > 1; left -= left / 2) {
    const Slot* const middle = slot + left / 2;
    slot = wide(middle->head) < head ? middle : slot;
  }
  if (wide(slot->head) < head) ++slot;
  const auto index = static_cast<size_t>(slot - slots_.data());
  const Place place{.index = index, .found = index < slots_.size() && slot->head == key.head};
  return place.found && !key.text.empty() ? place_of_long_key(key, place.index) : place;
}

SortedEntries::Place SortedEntries::place_of_long_key(const Key& key, size_t first) const {
  const auto text_of = [this](const Slot& slot) {
    return ByteReader(bytes_of(slot)).string_view();
  };
  if (text_of(slots_[first]) == key.text) return {.index = first, .found = true};
  const auto place = std::partition_point(
      slots_.begin() + static_cast<std::ptrdiff_t>(first), slots_.end(),
      [&](const Slot& slot) { return slot.head == key.head && text_of(slot) < key.text; });
  return {.index = static_cast<size_t>(place - slots_.begin()),
          .found = place != slots_.end() && text_of(*place) == key.text};
}

bool SortedEntries::operator==(const SortedEntries& other) const {
  const char* const pool = pool_.bytes().data();
  const char* const other_pool = other.pool_.bytes().data();
  return std::equal(slots_.begin(), slots_.end(), other.slots_.begin(), other.slots_.end(),
                    [&](const Slot& mine, const Slot& theirs) {
                      return mine.size == theirs.size &&
                             std::memcmp(pool + mine.offset, other_pool + theirs.offset,
                                         mine.size) == 0;
                    });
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
  CHECK(dead_ <= pool_.size());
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
