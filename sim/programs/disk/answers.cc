// What a FileSystem has not synced when its node answers another.
#include <algorithm>
#include <functional>
#include <span>
#include <vector>

#include "sim/os/process/host/program_inputs.h"
#include "sim/os/supervisor/data/disk_callers.h"
#include "sim/programs/disk/file_system.h"

namespace seedbed::programs {

void FileSystem::note_answer(const std::string& to) {
  constexpr size_t kMaxFiles = 8;
  constexpr size_t kMaxChanges = 4;  // of each file, and of names
  constexpr uint64_t kMaxBytes = 32 << 10;
  last_answer_ = {to, scheduler().now()};
  guest::DiskCallers* const callers = ProgramScope::inputs().disk_callers;
  if (callers == nullptr || !callers->unsynced) return;
  std::vector<guest::UnsyncedChange>& unsynced = callers->unsynced.emplace();
  std::vector<FilePtr> files = dirty_files();
  std::erase_if(files, [&](const FilePtr& file) { return !names_.contains(file->path); });
  std::ranges::sort(files, std::greater(),
                    [](const FilePtr& file) { return file->changes.back().operation; });
  files.resize(std::min(files.size(), kMaxFiles));
  for (const FilePtr& file : files) {
    for (const Change& change :
         std::span(file->changes).last(std::min(file->changes.size(), kMaxChanges))) {
      const uint64_t size = std::min(change.end - change.begin, kMaxBytes);
      unsynced.push_back({owner_, change.operation, change.made, file->path,
                          file->content.read(change.end - size, size)});
    }
  }
  for (size_t i = journal_.size() - std::min(journal_.size(), kMaxChanges); i < journal_.size();
       ++i) {
    const NameChange& change = journal_[i];
    // To lose a name is to lose what its file holds.
    unsynced.push_back({owner_, change.operation, change.made,
                        change.to.empty() ? change.from : change.to,
                        change.file->content.read(0, kMaxBytes)});
  }
}

}  // namespace seedbed::programs
