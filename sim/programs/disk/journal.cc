// The names of a FileSystem. As in the journals of ext4 and XFS, their changes become durable in
// order, and each is atomic. So the durable names are always a state that the cached names have
// had.
#include <algorithm>

#include "sim/programs/disk/file_system.h"

namespace seedbed::programs {

Status FileSystem::change_name(NameChange change) {
  if (change_fails(change.operation)) return Error::kIo;
  if (change.from.empty() && refuses_growth()) return Error::kNoSpace;
  for (const std::string& path : {change.from, change.to}) {
    const auto parent = names_.find(path.substr(0, path.rfind('/')));
    if (parent != names_.end()) parent->second->last_name_change = change.operation;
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

void FileSystem::commit_journal(uint64_t last_operation) {
  for (; !journal_.empty() && journal_.front().operation <= last_operation; journal_.pop_front()) {
    std::vector<std::string> removed;
    for (const auto& [path, file] : apply(journal_.front(), durable_names_, removed))
      emit_durable(DurableChange::kLink, file->number, 0, path, {});
    for (const std::string& path : removed) emit_durable(DurableChange::kUnlink, 0, 0, path, {});
  }
}

Status FileSystem::sync_directory(const File& directory, uint64_t operation) {
  const uint64_t last = directory.last_name_change;
  const bool has_changes = !journal_.empty() && journal_.front().operation <= last;
  const SyncFate fate = fate_of_name_sync(operation, has_changes);
  // Unlike the pages of a file, the journal stays dirty after a failure.
  if (fate == SyncFate::kFails) return Error::kIo;
  if (fate == SyncFate::kWorks) commit_journal(last);
  return {};
}

}  // namespace seedbed::programs
