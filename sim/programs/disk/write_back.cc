// How the contents of a FileSystem become durable: by a sync, in the background, or by luck in a
// crash. What survives a crash keeps these rules:
// 1. A sector holds bytes that it had in the page cache at some time. Sectors are independent.
// 2. Changes of a file's size survive in order. An append extends the size only over data that has
//    survived, as in ext4's default mode data=ordered.
// 3. If a truncation is lost, so is every later change of that file.
#include <algorithm>
#include <limits>

#include "sim/core/choice.h"
#include "sim/core/hash.h"
#include "sim/programs/disk/file_system.h"

namespace seedbed::programs {
namespace {

using guest::kSectorBytes;

constexpr uint64_t kWholeJournal = std::numeric_limits<uint64_t>::max();

bool keeps_all(uint64_t /*index*/) { return true; }
bool keeps_none(uint64_t /*index*/) { return false; }

}  // namespace

Status FileSystem::sync_file(const FilePtr& file, uint64_t operation) {
  const SyncFate fate = fate_of_file_sync(operation, !file->changes.empty());
  if (fate == SyncFate::kLies) return {};
  if (fate == SyncFate::kFails) {
    write_back(file, bits_for_failed_sync(operation));
    return Error::kIo;
  }
  write_back(file);
  if (options_.file_sync_saves_name) commit_journal(file->last_name_change);
  return {};
}

Status FileSystem::sync_everything(uint64_t operation, bool can_fail) {
  const SyncFate fate = can_fail ? fate_of_file_sync(operation, !dirty_.empty()) : SyncFate::kWorks;
  if (fate == SyncFate::kLies) return {};
  std::optional<uint64_t> failure;
  if (fate == SyncFate::kFails) failure = bits_for_failed_sync(operation);
  while (!dirty_.empty()) write_back(FilePtr(dirty_.begin()->second), failure);
  if (failure) return Error::kIo;
  commit_journal(kWholeJournal);
  return {};
}

void FileSystem::write_back(const FilePtr& file, std::optional<uint64_t> failure) {
  for (const Change& change : file->changes) {
    const bool is_dropped = failure && (scramble(*failure + change.operation) & 1) != 0;
    const bool arrives = !is_dropped && change.destination == Destination::kHome;
    make_durable(*file, change, change.size_after, arrives ? keeps_all : keeps_none);
    if (!is_dropped && !arrives) misplace(change);
  }
  file->changes.clear();
  dirty_.erase(file->number);
}

void FileSystem::make_durable(File& file, const Change& change, uint64_t size,
                              const KeepsSector& keeps) {
  uint64_t size_by_events = file.durable.size();
  file.durable.resize(size);
  // One event for each run of adjacent sectors.
  for (auto run = change.sectors.begin(); run != change.sectors.end();) {
    const uint64_t first = run->first;
    auto end = run;
    while (end != change.sectors.end() && end->first == first + (end - run) && keeps(end->first))
      ++end;
    if (end == run) {
      ++run;
      continue;
    }
    const std::string before = file.durable.read(first * kSectorBytes, (end - run) * kSectorBytes);
    for (; run != end; ++run) file.durable.replace(run->first, run->second);
    size_by_events = std::max(size_by_events, emit_difference(file, first, before));
  }
  if (size_by_events != size)
    emit_durable(DurableChange::kTruncate, file.number, size, file.path, {});
}

uint64_t FileSystem::emit_difference(const File& file, uint64_t first, std::string_view before) {
  const uint64_t offset = first * kSectorBytes;
  const std::string after = file.durable.read(offset, before.size());
  const size_t begin =
      std::mismatch(after.begin(), after.end(), before.begin()).first - after.begin();
  if (begin == after.size()) return 0;
  const size_t end =
      after.rend() - std::mismatch(after.rbegin(), after.rend(), before.rbegin()).first;
  emit_durable(DurableChange::kWrite, file.number, offset + begin, file.path,
               std::string_view(after).substr(begin, end - begin));
  return offset + end;
}

void FileSystem::schedule_write_back() {
  if (!pending()) scheduler().schedule_in(*this, kWriteBackPeriod);
}

void FileSystem::fire() {
  if (!is_stalled()) {
    // Nothing can reach a file that only this list refers to.
    std::erase_if(dirty_, [](const auto& entry) { return entry.second.use_count() == 1; });
    std::vector<FilePtr> expired;
    for (const auto& [number, file] : dirty_) {
      if (scheduler().now() - file->dirty_since >= kDirtyExpiry) expired.push_back(file);
    }
    for (const FilePtr& file : expired) write_back(file);
    commit_journal(kWholeJournal);
  }
  if (!dirty_.empty() || !journal_.empty()) schedule_write_back();
}

void FileSystem::crash() {
  while (!journal_.empty() && !name_is_lost(journal_.front().operation))
    commit_journal(journal_.front().operation);
  journal_.clear();
  dirty_.clear();
  scheduler().cancel(*this);
  names_ = durable_names_;
  for (const auto& [path, file] : names_) {
    file->path = path;
    survive_crash(*file);
    file->changes.clear();
  }
  // Only now, because a misdirected write may have changed another file.
  for (const auto& [path, file] : names_) {
    file->content = file->durable;
    file->needs_read = file->content.size() > 0;
    file->reserved_end = file->content.size();
    file->used = std::min(file->used, file->content.size());
  }
  used_at_most_ = used_bytes();
}

void FileSystem::survive_crash(File& file) {
  bool may_grow = true;  // all changes of the size have survived so far
  for (const Change& change : file.changes) {
    if (change.begin < change.end) {
      if (may_grow || change.begin < file.durable.size())
        may_grow &= survive_write(file, change, may_grow);
    } else if (may_grow && survival_of(change.operation, false) == Survival::kWhole) {
      make_durable(file, change, change.size_after, keeps_none);
    } else {
      if (std::exchange(may_grow, false)) count(Damage::kLost);
      if (change.size_after < change.size_before) return;
    }
  }
}

bool FileSystem::survive_write(File& file, const Change& change, bool may_grow) {
  const uint64_t first = change.begin / kSectorBytes;
  const uint64_t sectors = guest::sectors_for(change.end) - first;
  const bool arrives = change.destination == Destination::kHome;
  const Survival survival = survival_of(change.operation, sectors > 1 && arrives);
  uint64_t size = file.durable.size();
  if (survival == Survival::kNothing) {
    count(Damage::kLost);
  } else if (survival == Survival::kWhole) {
    if (may_grow) size = change.size_after;
    make_durable(file, change, size, arrives ? keeps_all : keeps_none);
    if (!arrives) misplace(change);
  } else {
    count(Damage::kTorn);
    const uint64_t bits = bits_for_tear(change.operation);
    const uint64_t prefix = 1 + below(bits, sectors - 1);
    const auto keeps = [&](uint64_t index) {
      return survival == Survival::kPrefix ? index - first < prefix
                                           : (scramble(bits + index - first) & 1) != 0;
    };
    for (uint64_t index = std::max(first, size / kSectorBytes);
         may_grow && size < change.size_after && keeps(index); ++index)
      size = std::min((index + 1) * kSectorBytes, change.size_after);
    make_durable(file, change, size, keeps);
  }
  return size == change.size_after;
}

}  // namespace seedbed::programs
