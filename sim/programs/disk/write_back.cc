// How the contents of a FileSystem become durable: by a sync, in the background, or by luck in a
// crash. What survives a crash keeps these rules:
// 1. A sector holds bytes that it had in the page cache at some time. Sectors are independent.
//    With `torn_sectors`, one sector of each torn write may be new only up to some byte.
// 2. Changes of a file's size survive in order. An append extends the size only over data that has
//    survived, unless the CrashRules let it leave zeros.
// 3. If a truncation is lost, so is every later change of that file.
#include <algorithm>

#include "sim/core/check.h"
#include "sim/core/choice.h"
#include "sim/core/hash.h"
#include "sim/programs/disk/file_system.h"

namespace seedbed::programs {
namespace {

using guest::kSectorBytes;

bool keeps_all(uint64_t /*index*/) { return true; }
bool keeps_none(uint64_t /*index*/) { return false; }

// The position after the last change up to that operation. A store that was collected while an
// operation was in flight precedes it, in spite of its higher number.
auto end_of_changes(auto& changes, uint64_t last_operation) {
  const auto is_covered = [&](const auto& change) { return change.operation <= last_operation; };
  return std::find_if(changes.rbegin(), changes.rend(), is_covered).base();
}

}  // namespace

Status FileSystem::sync_file(const FilePtr& file, const guest::FileOperation& request,
                             uint64_t operation) {
  const SyncFate fate =
      fate_of_file_sync(operation, !file->changes.empty(), trouble_of(*file).trouble);
  const uint64_t point = commit_point(*file, request, operation);
  std::optional<uint64_t> failure;
  if (fate == SyncFate::kFails) {
    failure = bits_for_failed_sync(operation);
    ++file->sync_errors;
  }
  if (fate != SyncFate::kLies && request.size == 0) {
    write_back(file, operation, failure);
  } else if (fate != SyncFate::kLies) {
    write_back_range(file, {request.offset, request.offset + request.size}, operation, failure);
  }
  if (fate == SyncFate::kWorks) {
    committed_on_ext4_ = std::max(committed_on_ext4_, point);
    if (rules_.journals_files) commit_journal(point);
    if (options_.file_sync_saves_name) commit_journal(std::min(file->last_name_change, operation));
  }
  const bool has_unseen_error =
      request.seen_errors != nullptr &&
      std::exchange(*request.seen_errors, file->sync_errors) != file->sync_errors;
  if (failure || has_unseen_error) return Error::kIo;
  return {};
}

uint64_t FileSystem::commit_point(const File& file, const guest::FileOperation& request,
                                  uint64_t operation) {
  // New blocks and the size after an append enter the journal during the sync itself.
  for (const Change& change : file.changes) {
    const bool is_in_range = request.size == 0 || (change.begin < request.offset + request.size &&
                                                   request.offset < change.end);
    if (change.operation < operation && is_in_range && (change.appends() || change.allocates))
      return operation;
  }
  const uint64_t name = request.is_data_only ? file.creation : file.last_name_change;
  return std::min(std::max(name, file.last_resize), operation);
}

Status FileSystem::sync_everything(uint64_t operation, bool can_fail) {
  const SyncFate fate =
      can_fail ? fate_of_file_sync(operation, !dirty_.empty(), {}) : SyncFate::kWorks;
  if (fate == SyncFate::kLies) return {};
  std::optional<uint64_t> failure;
  if (fate == SyncFate::kFails) failure = bits_for_failed_sync(operation);
  for (const FilePtr& file : dirty_files()) {
    write_back(file, operation, failure);
    if (failure) ++file->sync_errors;
  }
  if (failure) return Error::kIo;
  commit_journal(operation);
  return {};
}

std::vector<FileSystem::FilePtr> FileSystem::dirty_files() const {
  std::vector<FilePtr> files;
  for (const auto& [number, file] : dirty_) files.push_back(file);
  return files;
}

void FileSystem::save_everything() {
  for (const FilePtr& file : dirty_files()) write_back(file, kAllOperations);
  commit_journal(last_change_);
}

bool FileSystem::protect_first_starts() {
  protects_first_starts_ = true;
  return std::exchange(was_wiped_, false);
}

void FileSystem::note_contact() {
  if (start_ == Start::kUnseen) start_ = Start::kSeen;
}

void FileSystem::end_first_start() {
  save_everything();
  start_ = Start::kOver;
}

void FileSystem::write_back(const FilePtr& file, uint64_t last_operation,
                            std::optional<uint64_t> failure) {
  const auto end = end_of_changes(file->changes, last_operation);
  for (auto change = file->changes.begin(); change != end; ++change) {
    CHECK(change->size_before == file->durable.size());
    write_sectors(*file, *change, change->size_after, failure);
  }
  file->changes.erase(file->changes.begin(), end);
  if (!file->changes.empty()) return;
  CHECK(file->durable.size() == file->content.size());
  dirty_.erase(file->number);
}

void FileSystem::write_back_range(const FilePtr& file, Range bytes, uint64_t last_operation,
                                  std::optional<uint64_t> failure) {
  std::vector<Change>& changes = file->changes;
  uint64_t truncation = 0;
  for (const Change& change : changes) {
    if (change.operation <= last_operation && change.size_after < change.size_before)
      truncation = change.operation;
  }
  write_back(file, truncation, failure);  // the remaining changes never shrink the file

  const auto end = end_of_changes(changes, last_operation);
  const Range blocks = blocks_of(bytes);
  const uint64_t limit = blocks.end * guest::kDiskBlockBytes;
  const Range asked{blocks.begin * guest::kDiskBlockBytes / kSectorBytes, limit / kSectorBytes};
  uint64_t size = file->durable.size();
  Range appended{size / kSectorBytes, 0};  // sectors that the new size must not expose as zeros
  for (auto change = changes.begin(); change != end; ++change)
    size = std::max(size, change->is_write() ? std::min(change->end, limit) : change->size_after);
  for (auto change = changes.begin(); change != end; ++change) {
    if (!rules_.range_syncs_leave_zeros && change->appends() && change->size_before < size)
      appended.end = guest::sectors_for(std::min(change->end, size));
  }
  const auto is_unsaved = [&](const auto& sector) {
    return !asked.contains(sector.first) && !appended.contains(sector.first);
  };
  make_durable(*file, {}, size, keeps_none);
  for (auto change = changes.begin(); change != end; ++change) {
    auto& sectors = change->sectors;
    const auto saved = std::stable_partition(sectors.begin(), sectors.end(), is_unsaved);
    // Each part of a misdirected write draws its place, by a choice of its own.
    const bool is_astray = change->destination != Destination::kHome;
    const Change part{.operation = is_astray ? take_operation_number() : change->operation,
                      .sectors = {saved, sectors.end()},
                      .destination = change->destination,
                      .victims = change->victims};
    if (!part.sectors.empty()) write_sectors(*file, part, size, failure);
    sectors.erase(saved, sectors.end());
    change->size_before = std::max(change->size_before, size);
    change->size_after = std::max(change->size_after, size);
  }
  const auto is_done = [](const Change& change) {
    return change.sectors.empty() && !change.appends();
  };
  changes.erase(std::remove_if(changes.begin(), end, is_done), end);
  if (changes.empty()) dirty_.erase(file->number);
}

void FileSystem::write_sectors(File& file, const Change& change, uint64_t size,
                               std::optional<uint64_t> failure) {
  const bool is_dropped = failure && (scramble(*failure + change.operation) & 1) != 0;
  const bool arrives = !is_dropped && change.destination == Destination::kHome;
  make_durable(file, change, size, arrives ? keeps_all : keeps_none);
  if (!is_dropped && !arrives) misplace(change);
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
    std::erase_if(orphans_, [](const auto& entry) { return entry.second.expired(); });
    const Time now = scheduler().now();
    for (const FilePtr& file : dirty_files()) {
      const bool is_replaced = file->was_emptied && file->open_files == 0;
      if (is_replaced) file->saved_on_ext4 = file->changes.back().operation;
      if (now - file->dirty_since >= kDirtyExpiry || (is_replaced && rules_.flushes_replacements))
        write_back(file, kAllOperations);
    }
    committed_on_ext4_ = std::max(committed_on_ext4_, last_change_);
    if (now - committed_at_ >= rules_.commit_period) {
      committed_at_ = now;
      commit_journal(last_change_);
    }
  }
  if (!dirty_.empty() || !journal_.empty()) schedule_write_back();
}

void FileSystem::crash() {
  // A node that forgot a vote or an acknowledgement would make a correct system fail.
  if (is_in_first_start()) start_ == Start::kSeen ? save_everything() : wipe();
  LossLog losses;
  const uint64_t first_lost_name = survive_names(losses);
  dirty_.clear();
  scheduler().cancel(*this);
  names_ = durable_names_;
  for (const auto& [path, file] : names_) {
    file->path = path;
    if (file->changes.empty()) continue;
    survive_crash(*file, first_lost_name, losses);
    file->changes.clear();
    // A truncation or a hole that is lost has freed nothing.
    for (const Range gap : file->blocks.gaps(blocks_of({0, file->durable.size()}))) {
      constexpr uint64_t kPerBlock = guest::kDiskBlockBytes / kSectorBytes;
      const guest::Content::Sectors& sectors = file->durable.sectors();
      const auto end = sectors.lower_bound(gap.end * kPerBlock);
      for (auto sector = sectors.lower_bound(gap.begin * kPerBlock); sector != end; ++sector)
        file->blocks.add({sector->first / kPerBlock, sector->first / kPerBlock + 1});
    }
  }
  // Only now, because a misdirected write may have changed another file.
  for (const auto& [path, file] : names_) {
    file->content = file->durable;
    file->unread = {};
    file->unread.add({0, file->content.size()});
    file->reserved_end = file->content.size();
    free_past(*file, file->content.size());
  }
  orphans_.clear();
  used_at_most_ = used_blocks();
  losses.emit(scheduler(), owner_, last_answer_);
}

void FileSystem::survive_crash(File& file, uint64_t first_lost_name, LossLog& losses) {
  bool may_grow = true;  // all changes of the size have survived so far
  bool lost_truncation = false;
  std::optional<bool> leaves_zeros;  // drawn at the first append that is lost
  for (const Change& change : file.changes) {
    if (rules_.journals_files && change.operation > first_lost_name) may_grow = false;
    bool survives = false;
    if (!change.is_write()) {
      survives = may_grow && survival_of(change.operation, false) == Survival::kWhole;
      if (survives) make_durable(file, change, change.size_after, keeps_none);
      if (may_grow && !survives) count(Damage::kLost);
      lost_truncation |= !survives && change.size_after < change.size_before;
    } else if (!lost_truncation && (may_grow || change.begin < file.durable.size())) {
      survives = survive_write(file, change, may_grow);
      if (rules_.appends_leave_zeros && may_grow && file.durable.size() < change.size_after) {
        // The write may be torn too, and no choice may be drawn twice.
        if (!leaves_zeros) leaves_zeros = (bits_for_tear(~change.operation) & 1) != 0;
        if (*leaves_zeros) make_durable(file, change, change.size_after, keeps_none);
      }
    }
    may_grow &= file.durable.size() == change.size_after;
    if (survives) continue;
    losses.add_content({.path = file.path,
                        .bytes = {change.begin, change.end},
                        .size = change.size_after,
                        .ext4_keeps = change.operation <=
                                      (change.is_write() ? file.saved_on_ext4 : committed_on_ext4_),
                        .made = change.made});
  }
}

bool FileSystem::survive_write(File& file, const Change& change, bool may_grow) {
  const uint64_t first = change.begin / kSectorBytes;
  const uint64_t sectors = guest::sectors_for(change.end) - first;
  const bool arrives = change.destination == Destination::kHome;
  const bool can_tear = arrives && (sectors > 1 || options_.torn_sectors);
  const Survival survival = survival_of(change.operation, can_tear);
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
    const uint64_t prefix =
        options_.torn_sectors ? below(bits, sectors) : 1 + below(bits, sectors - 1);
    const auto keeps = [&](uint64_t index) {
      return survival == Survival::kPrefix || sectors == 1
                 ? index - first < prefix
                 : (scramble(bits + index - first) & 1) != 0;
    };
    for (uint64_t index = std::max(first, size / kSectorBytes);
         may_grow && size < change.size_after && keeps(index); ++index)
      size = std::min((index + 1) * kSectorBytes, change.size_after);
    make_durable(file, change, size, keeps);
    if (options_.torn_sectors) tear_sector(file, change, may_grow, scramble(~bits));
  }
  return survival == Survival::kWhole && size >= change.end;
}

void FileSystem::tear_sector(File& file, const Change& change, bool may_grow, uint64_t bits) {
  const auto bytes_of = [](const guest::Sector& sector) {
    return sector == nullptr ? guest::SectorBytes{} : *sector;
  };
  for (const auto& [index, sector] : change.sectors) {
    const guest::SectorBytes written = bytes_of(sector);
    guest::SectorBytes torn = bytes_of(file.durable.sector(index));
    std::vector<uint64_t> differences;
    for (uint64_t i = 0; i < kSectorBytes; ++i) {
      if (torn[i] != written[i]) differences.push_back(i);
    }
    if (differences.empty()) continue;
    uint64_t size = file.durable.size();
    if (differences.size() == 1 || index * kSectorBytes > size) return;
    const uint64_t cut = differences[1 + below(bits, differences.size() - 1)];
    std::copy_n(written.begin(), cut, torn.begin());
    if (may_grow) size = std::max(size, index * kSectorBytes + cut);
    const Change part{.sectors = {{index, std::make_shared<const guest::SectorBytes>(torn)}}};
    return make_durable(file, part, size, keeps_all);
  }
}

}  // namespace seedbed::programs
