// The names of a FileSystem. Each change is atomic. Invariants:
// 1. The journal is in the order of its operations.
// 2. A change finds its file under `from`, and a directory above `to`, also when it becomes
//    durable. So it never becomes durable before an earlier change at, above or below its paths.
// 3. With an empty journal, the durable names are the cached ones.
#include <algorithm>

#include "sim/core/check.h"
#include "sim/programs/disk/file_system.h"

namespace seedbed::programs {
namespace {

std::string folder_of_name(const std::string& path) { return path.substr(0, path.rfind('/')); }

// The paths of some changes. The empty path is related to none.
class ChangedPaths {
 public:
  void add(std::initializer_list<std::string> paths) { paths_.insert(paths); }

  bool has_at_or_above(std::string path) const {
    while (!path.empty() && !paths_.contains(path)) path = folder_of_name(path);
    return !path.empty();
  }
  bool has_below(const std::string& path) const {
    const auto next = paths_.lower_bound(path + "/");
    return !path.empty() && next != paths_.end() && next->starts_with(path + "/");
  }
  bool touches(const std::string& path) const { return has_at_or_above(path) || has_below(path); }

 private:
  std::set<std::string> paths_;
};

}  // namespace

Status FileSystem::change_name(NameChange change) {
  if (change_fails(change.operation)) return Error::kIo;
  if (change.from.empty() && refuses_growth()) return Error::kNoSpace;
  for (const std::string& path : {change.from, change.to}) {
    const auto parent = names_.find(folder_of_name(path));
    if (parent == names_.end()) continue;
    parent->second->last_name_change = change.operation;
    change.directories.insert(parent->second->number);
  }
  CHECK(journal_.empty() || journal_.back().operation < change.operation);
  const auto unlinked = names_.find(change.to.empty() ? change.from : change.to);
  if (unlinked != names_.end()) orphans_[unlinked->second->number] = unlinked->second;
  change.replaces = names_.contains(change.to);
  last_change_ = change.operation;
  change.made = scheduler().now();
  if (change.file->path.empty()) {
    change.file->creation = change.operation;
    orphans_.erase(change.file->number);
  }
  change.file->last_name_change = change.operation;
  std::vector<std::string> removed;
  for (const auto& [path, file] : apply(change, names_, removed)) file->path = path;
  journal_.push_back(std::move(change));
  schedule_write_back();
  return {};
}

FileSystem::Names FileSystem::apply(const NameChange& change, Names& names,
                                    std::vector<std::string>& removed) {
  CHECK(change.from.empty() || (names.contains(change.from) && names[change.from] == change.file));
  CHECK(change.to.empty() || names.contains(folder_of_name(change.to)));
  Names added;
  if (!change.to.empty()) added[change.to] = change.file;
  if (!change.from.empty()) {
    removed.push_back(change.from);
    const std::string prefix = change.from + "/";
    for (auto entry = names.lower_bound(prefix);
         entry != names.end() && entry->first.starts_with(prefix); ++entry) {
      removed.push_back(entry->first);
      if (!change.to.empty())
        added[change.to + entry->first.substr(change.from.size())] = entry->second;
    }
  }
  for (const std::string& path : removed) names.erase(path);
  for (const auto& [path, file] : added) names[path] = file;
  return added;
}

void FileSystem::commit_name(const NameChange& change) {
  committed_on_ext4_ = std::max(committed_on_ext4_, change.operation);
  if (change.replaces) {
    change.file->saved_on_ext4 = std::max(change.file->saved_on_ext4, change.operation);
    if (rules_.flushes_replacements) write_back(change.file, change.operation);
  }
  std::vector<std::string> removed;
  for (const auto& [path, file] : apply(change, durable_names_, removed))
    emit_durable(DurableChange::kLink, file->number, 0, path, {});
  for (const std::string& path : removed) emit_durable(DurableChange::kUnlink, 0, 0, path, {});
}

void FileSystem::commit_journal(uint64_t last_operation) {
  for (; !journal_.empty() && journal_.front().operation <= last_operation; journal_.pop_front())
    commit_name(journal_.front());
  CHECK(!journal_.empty() || durable_names_.size() == names_.size());
  if (!rules_.journals_files || last_operation <= sizes_committed_) return;
  for (const FilePtr& file : dirty_files()) {
    if (file->last_resize > sizes_committed_) write_back_range(file, {0, 0}, last_operation);
  }
  sizes_committed_ = last_operation;
}

void FileSystem::commit_entries(const File& directory, uint64_t last_operation) {
  ChangedPaths synced;
  ChangedPaths moved;  // between two directories
  for (auto change = journal_.rbegin(); change != journal_.rend(); ++change) {
    if (change->operation > last_operation) continue;
    // The entries of a new directory do not save its own name.
    const bool is_needed = change->from.empty()
                               ? synced.has_at_or_above(change->to) || moved.has_below(change->to)
                               : synced.touches(change->from) || synced.touches(change->to);
    change->is_synced |= is_needed || change->directories.contains(directory.number);
    if (!change->is_synced) continue;
    synced.add({change->from, change->to});
    if (change->directories.size() > 1) moved.add({change->from, change->to});
  }
  ChangedPaths waiting;
  for (NameChange& change : std::exchange(journal_, {})) {
    if (change.is_synced && !waiting.touches(change.from) && !waiting.touches(change.to)) {
      commit_name(change);
    } else {
      waiting.add({change.from, change.to});
      journal_.push_back(std::move(change));
    }
  }
}

uint64_t FileSystem::survive_names(LossLog& losses) {
  std::vector<NameChange> lost;
  ChangedPaths lost_paths;
  while (!journal_.empty()) {
    const NameChange& change = journal_.front();
    const bool follows_loss =
        rules_.orders_names ? !lost.empty()
                            : lost_paths.touches(change.from) || lost_paths.touches(change.to);
    if (follows_loss || (!change.is_synced && name_is_lost(change.operation))) {
      lost_paths.add({change.from, change.to});
      lost.push_back(change);
      journal_.pop_front();
    } else if (lost.empty()) {
      commit_journal(change.operation);
    } else {
      commit_name(change);
      journal_.pop_front();
    }
  }
  CHECK(!lost.empty() || durable_names_ == names_);
  for (const NameChange& change : lost) {
    losses.add_name({.from = change.from,
                     .to = change.to,
                     .ext4_keeps = change.operation <= committed_on_ext4_,
                     .made = change.made});
  }
  return lost.empty() ? kAllOperations : lost.front().operation;
}

Status FileSystem::sync_directory(const File& directory, uint64_t operation) {
  const uint64_t last = std::min(directory.last_name_change, operation);
  const bool has_changes = !journal_.empty() && journal_.front().operation <= last;
  const SyncFate fate = fate_of_name_sync(operation, has_changes);
  // Unlike the pages of a file, the journal stays dirty after a failure.
  if (fate == SyncFate::kFails) return Error::kIo;
  if (fate == SyncFate::kLies) return {};
  committed_on_ext4_ = std::max(committed_on_ext4_, last);
  if (rules_.orders_names) {
    commit_journal(last);
  } else {
    commit_entries(directory, last);
  }
  return {};
}

}  // namespace seedbed::programs
