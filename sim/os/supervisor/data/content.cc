#include "sim/os/supervisor/data/content.h"

#include <algorithm>
#include <cstring>
#include <utility>

namespace seedbed::guest {
namespace {

constexpr SectorBytes kZeroSector{};

std::string_view zeros_in_sector(uint64_t count) { return {kZeroSector.data(), count}; }

}  // namespace

Content::Sectors& Content::own_sectors() {
  if (sectors_.use_count() > 1) sectors_ = std::make_shared<Sectors>(*sectors_);
  return *sectors_;
}

Sector Content::sector(uint64_t index) const {
  const auto found = sectors_->find(index);
  return found == sectors_->end() ? nullptr : found->second;
}

std::string Content::read(uint64_t offset, uint64_t max_bytes) const {
  if (offset >= size_) return {};
  std::string bytes(std::min(max_bytes, size_ - offset), '\0');
  const uint64_t end = offset + bytes.size();
  for (auto entry = sectors_->lower_bound(offset / kSectorBytes);
       entry != sectors_->end() && entry->first * kSectorBytes < end; ++entry) {
    const uint64_t start = entry->first * kSectorBytes;
    const uint64_t from = std::max(start, offset);
    std::memcpy(bytes.data() + (from - offset), entry->second->data() + (from - start),
                std::min(start + kSectorBytes, end) - from);
  }
  return bytes;
}

void Content::write_in_sector(uint64_t offset, std::string_view bytes) {
  const uint64_t index = offset / kSectorBytes;
  const Sector old = sector(index);
  SectorBytes changed = old == nullptr ? kZeroSector : *old;
  std::copy(bytes.begin(), bytes.end(), changed.begin() + offset % kSectorBytes);
  if (changed != kZeroSector) {
    own_sectors()[index] = std::make_shared<const SectorBytes>(changed);
  } else if (old != nullptr) {
    own_sectors().erase(index);
  }
}

void Content::write(uint64_t offset, std::string_view bytes) {
  while (!bytes.empty()) {
    const std::string_view part = bytes.substr(0, kSectorBytes - offset % kSectorBytes);
    write_in_sector(offset, part);
    bytes.remove_prefix(part.size());
    offset += part.size();
    size_ = std::max(size_, offset);
  }
}

void Content::resize(uint64_t size) {
  zero(size, size_);
  size_ = size;
}

void Content::zero(uint64_t begin, uint64_t end) {
  end = std::min(end, size_);
  if (begin >= end) return;
  const uint64_t first_whole = sectors_for(begin);
  const uint64_t end_of_whole = end / kSectorBytes;
  if (first_whole > end_of_whole) return write_in_sector(begin, zeros_in_sector(end - begin));
  if (begin % kSectorBytes != 0)
    write_in_sector(begin, zeros_in_sector(kSectorBytes - begin % kSectorBytes));
  if (end % kSectorBytes != 0)
    write_in_sector(end_of_whole * kSectorBytes, zeros_in_sector(end % kSectorBytes));
  Sectors& own = own_sectors();
  own.erase(own.lower_bound(first_whole), own.lower_bound(end_of_whole));
}

void Content::replace(uint64_t index, Sector sector) {
  if (index >= sectors_for(size_)) return;
  if (sector == nullptr) {
    own_sectors().erase(index);
    return;
  }
  own_sectors()[index] = std::move(sector);
  if (index == size_ / kSectorBytes)
    write_in_sector(size_, zeros_in_sector(kSectorBytes - size_ % kSectorBytes));
}

}  // namespace seedbed::guest
