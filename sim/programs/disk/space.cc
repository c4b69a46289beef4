// The space of a FileSystem. A file holds its allocated blocks while it has a name or is open.
#include <algorithm>

#include "sim/programs/disk/file_system.h"

namespace seedbed::programs {

using guest::kDiskBlockBytes;

FileSystem::Range FileSystem::blocks_of(Range bytes) {
  return {bytes.begin / kDiskBlockBytes, (bytes.end + kDiskBlockBytes - 1) / kDiskBlockBytes};
}

uint64_t FileSystem::end_within_capacity(const File& file, Range bytes) {
  const uint64_t capacity = options_.capacity_bytes / kDiskBlockBytes;
  const Range blocks = blocks_of(bytes);
  if (used_at_most_ + blocks.end - blocks.begin <= capacity) return bytes.end;
  used_at_most_ = used_blocks();
  uint64_t left = capacity - std::min(used_at_most_, capacity);
  for (const Range gap : file.blocks.gaps(blocks)) {
    if (gap.end - gap.begin > left) return (gap.begin + left) * kDiskBlockBytes;
    left -= gap.end - gap.begin;
  }
  return bytes.end;
}

uint64_t FileSystem::end_of_room(const File& file, Range bytes) {
  const std::vector<Range> gaps = file.blocks.gaps(blocks_of(bytes));
  const uint64_t allocated_end =
      std::min(file.reserved_end, gaps.empty() ? bytes.end : gaps.front().begin * kDiskBlockBytes);
  if (allocated_end == bytes.end || refuses_growth()) return allocated_end;
  return end_within_capacity(file, bytes);
}

bool FileSystem::allocate(File& file, Range bytes) {
  const uint64_t before = file.blocks.count();
  file.blocks.add(blocks_of(bytes));
  file.reserved_end = std::max(file.reserved_end, bytes.end);
  used_at_most_ += file.blocks.count() - before;
  return file.blocks.count() > before;
}

void FileSystem::free_past(File& file, uint64_t size) {
  file.blocks.remove({.begin = blocks_of({0, size}).end});
  file.reserved_end = std::min(file.reserved_end, size);
}

uint64_t FileSystem::used_blocks() const {
  std::set<uint64_t> counted;
  uint64_t blocks = 0;
  const auto add = [&](const File& file) {
    if (counted.insert(file.number).second) blocks += file.blocks.count();
  };
  for (const auto& [path, file] : names_) add(*file);
  for (const auto& [number, orphan] : orphans_) {
    if (const FilePtr file = orphan.lock(); file != nullptr && file->open_files > 0) add(*file);
  }
  return blocks;
}

guest::Storage::Space FileSystem::space() const {
  const uint64_t total = options_.capacity_bytes;
  return {.total_bytes = total,
          .free_bytes = is_full() ? 0 : total - std::min(used_blocks() * kDiskBlockBytes, total)};
}

}  // namespace seedbed::programs
