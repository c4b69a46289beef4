// Invariants:
// 1. The private names at or below a mount point are those of the Storage's page cache. An adopted
//    path that the cache lacks is hidden.
// 2. A copy on the host has the size and bytes of its CachedFile, apart from uncollected stores.
#include "sim/os/supervisor/data/data_directory.h"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <fstream>
#include <utility>

#include "sim/core/check.h"
#include "sim/core/guard.h"
#include "sim/os/process/child.h"
#include "sim/os/supervisor/data/disk_callers.h"
#include "sim/os/supervisor/data/host_copy.h"
#include "sim/os/supervisor/file_tree.h"
#include "sim/os/supervisor/trace/host_file.h"
#include "sim/os/supervisor/trace/tracee.h"

namespace seedbed::guest {

namespace {

// Throws CallError if the file cannot be read, or has more than `max_bytes`.
CachedFile copy_of_host_file(const Location& location, uint64_t max_bytes) {
  constexpr size_t kChunkBytes = size_t{1} << 18;
  CachedFile file{.mode = location.mode,
                  .attributes = attributes_on_host(location),
                  .target = location.target,
                  .shows_host = S_ISDIR(location.mode)};
  if (!S_ISREG(location.mode)) return file;
  struct stat status {};
  std::ifstream stream = read_from_host(location.host_path());
  if (!stream || stat(location.host_path().c_str(), &status) != 0) throw CallError{EACCES};
  if (static_cast<uint64_t>(status.st_size) > max_bytes) throw CallError{ENOSPC};
  for (std::string chunk(kChunkBytes, '\0'); stream.read(chunk.data(), kChunkBytes).gcount() > 0;)
    file.content.write(file.content.size(), std::string_view(chunk).substr(0, stream.gcount()));
  return file;
}

}  // namespace

DataDirectory::DataDirectory(Storage& storage, std::shared_ptr<FileTree> names)
    : storage_(storage), names_(std::move(names)) {
  const ChildDoor door;
  for (const auto& [folder, on_disk] : names_->disk_folders()) {
    names_->forget_below(folder);
    names_->forget(folder);
  }
  for (const std::string& path : storage_.adopted_paths()) names_->hide(path);
  for (const auto& [path, file] : storage_.cached_files()) add_name(path, file);
}

void DataDirectory::attach(FileTree& files, const std::set<std::string>& folders) {
  const ChildDoor door;
  for (const std::string& folder : folders) {
    try {
      mount(files, folder);
    } catch (const CallError& error) {
      throw ChildFailure(fmt::format("cannot have {} on its disk ({}): a data_path names a folder",
                                     folder, std::strerror(error.number)));
    }
  }
}

void DataDirectory::mount(FileTree& files, const std::string& folder) {
  if (folder == "/") return;
  mount(files, directory_of(folder));
  Location location = files.resolve(folder, Follow::kNo, {});
  if (location.exists() && !S_ISDIR(location.mode)) throw CallError{ENOTDIR};
  constexpr mode_t kMode = S_IFDIR | S_IRWXU;
  const std::string on_disk = files.path_on_disk(folder);
  if (on_disk.empty()) {
    if (!location.exists()) files.create(location, kMode, {});
  } else if (location.exists()) {
    adopt(files, location);
  } else if (!storage_.adopted_paths().contains(on_disk)) {
    add_initial_file(on_disk, CachedFile{.mode = kMode});
  }
}

void DataDirectory::add_initial_file(const std::string& path, const CachedFile& file) {
  add_name(path, storage_.adopt(path, file));
}

void DataDirectory::add_initial_file(const std::string& path, const Location& original) {
  CachedFile file = copy_of_host_file(original, storage_.capacity_bytes());
  file.shows_host = false;
  add_initial_file(path, file);
}

void DataDirectory::adopt(FileTree& files, Location& location) {
  if (location.inode != nullptr) return;
  if (!files.disk_folders().contains(location.path)) {
    Location folder = files.parent_of(location);
    adopt(files, folder);
  }
  if (!location.exists()) return;
  add_initial_file(files.path_on_disk(location.path),
                   copy_of_host_file(location, storage_.capacity_bytes()));
  location = files.own_file_at(location.path);
  files.note_copy(location);
}

bool DataDirectory::is_empty() const {
  const auto names = storage_.cached_files();
  return std::all_of(names.begin(), names.end(), [&](const auto& name) {
    const bool is_adopted = storage_.adopted_paths().contains(name.first);
    return name.first == kDataDirectory || (is_adopted && S_ISDIR(name.second->mode));
  });
}

std::shared_ptr<Inode> DataDirectory::inode_of(const std::shared_ptr<CachedFile>& file) {
  std::shared_ptr<Inode> inode = shown_[file->number].inode.lock();
  if (inode == nullptr) {
    inode = std::make_shared<Inode>();
    inode->number = file->number;
    inode->mode = file->mode;
    inode->attributes = file->attributes;
    inode->shows_host = file->shows_host;
    inode->target = file->target;
    inode->cached = file;
    shown_[file->number] = {.inode = inode};
  }
  return inode;
}

void DataDirectory::add_name(const std::string& path, const std::shared_ptr<CachedFile>& file) {
  names_->link({.inode = inode_of(file)}, {.path = path});
}

std::shared_ptr<DiskTurn> DataDirectory::queue_turn(const Kernel& kernel, int thread,
                                                    const FileHandle* writer) {
  auto turn =
      std::make_shared<DiskTurn>(DiskTurn{.kernel = &kernel, .thread = thread, .writer = writer});
  turns_.push_back(turn);
  return turn;
}

std::shared_ptr<DiskTurn> DataDirectory::current_turn(const Kernel* kernel) {
  std::vector<const FileHandle*> busy;
  for (auto entry = turns_.begin(); entry != turns_.end();) {
    std::shared_ptr<DiskTurn> turn = entry->lock();
    if (turn == nullptr || turn->state == DiskTurn::State::kOver) {
      entry = turns_.erase(entry);
      continue;
    }
    const bool is_passed =
        turn->state == DiskTurn::State::kQueued && kernel != nullptr && turn->kernel != kernel;
    if (turn->state == DiskTurn::State::kSyncing) {
      if (turn->writer != nullptr) busy.push_back(turn->writer);
    } else if (!is_passed && std::find(busy.begin(), busy.end(), turn->writer) == busy.end()) {
      return turn;
    }
    ++entry;
  }
  return nullptr;
}

void DataDirectory::start_turn(const Kernel& kernel) {
  const std::shared_ptr<DiskTurn> turn = current_turn(&kernel);
  CHECK(turn != nullptr && turn->state == DiskTurn::State::kQueued && !turn->operations.empty());
  turn->state = DiskTurn::State::kStarted;
  // It stays the current turn, even if one that it has passed can begin.
  std::erase_if(turns_, [&](const auto& entry) { return entry.lock() == turn; });
  turns_.push_front(turn);
  ready_.push_back(turn);
}

std::shared_ptr<const FileOperation> DataDirectory::take_operation() {
  if (!has_operation()) return nullptr;
  DiskTurn& turn = *in_flight_.emplace_back(std::move(ready_.front()));
  ready_.pop_front();
  if (turn.operations.front()->is_sync()) turn.state = DiskTurn::State::kSyncing;
  DiskCallers::note_submission({.stack = turn.stack, .operation = turn.operations.front()->kind});
  return turn.operations.front();
}

void DataDirectory::complete(const FileOperation& operation, int error) {
  const auto entry = std::find_if(in_flight_.begin(), in_flight_.end(), [&](const auto& turn) {
    return turn->operations.front().get() == &operation;
  });
  CHECK(entry != in_flight_.end());
  const ChildDoor door;
  const std::shared_ptr<DiskTurn> turn = *entry;
  in_flight_.erase(entry);
  if (error == 0) apply(operation);
  turn->operations.pop_front();
  turn->error = error;
  if (error != 0) turn->operations.clear();
  const bool is_awaited = turn.use_count() > 1;  // so its thread still exists
  if (!turn->operations.empty()) {
    ready_.push_back(turn);
  } else if (turn->end_early && is_awaited) {
    turn->end_early(*turn);
  }
}

void DataDirectory::apply(const FileOperation& operation) {
  const auto at = [&](const std::string& path) { return names_->own_file_at(path); };
  switch (operation.kind) {
    case FileOperation::Kind::kCreate:
    case FileOperation::Kind::kLink: return add_name(operation.to, operation.file);
    case FileOperation::Kind::kRemove: return names_->remove(at(operation.from));
    case FileOperation::Kind::kRename: return names_->rename(at(operation.from), at(operation.to));
    case FileOperation::Kind::kWrite:
    case FileOperation::Kind::kResize:
    case FileOperation::Kind::kAllocate:
    case FileOperation::Kind::kPunch:
    case FileOperation::Kind::kZero: return update_copy(operation);
    default: return;
  }
}

void DataDirectory::update_copy(const FileOperation& operation) {
  const auto shown = shown_.find(operation.file->number);
  if (shown == shown_.end() || !shown->second.has_copy) return;
  const std::shared_ptr<Inode> inode = shown->second.inode.lock();
  if (inode == nullptr) return;
  HostCopy copy(inode->content);
  if (operation.kind == FileOperation::Kind::kWrite) {
    copy.write(operation.offset, std::string_view(operation.bytes).substr(0, *operation.written));
  } else if (operation.kind == FileOperation::Kind::kZero ||
             operation.kind == FileOperation::Kind::kPunch) {
    copy.zero(operation.offset, operation.size);
  } else {
    copy.resize(operation.file->content.size());
  }
}

void DataDirectory::copy_to_host(Inode& inode, bool is_writable) {
  Shown& shown = shown_.at(inode.number);
  shown.is_writable |= is_writable;
  allows_stores_ |= is_writable;
  if (std::exchange(shown.has_copy, true)) return;
  names_->provide_content(inode);
  HostCopy(inode.content).fill(inode.cached->content);
}

std::shared_ptr<Inode> DataDirectory::file_copied_to(const std::string& host_path) const {
  for (const auto& [number, shown] : shown_) {
    std::shared_ptr<Inode> inode = shown.has_copy ? shown.inode.lock() : nullptr;
    if (inode != nullptr && inode->content == host_path) return inode;
  }
  return nullptr;
}

bool DataDirectory::collect_stores(const Inode& inode) {
  if (!shown_.at(inode.number).is_writable) return true;
  bool fits = true;
  const HostCopy copy = HostCopy::for_reading(inode.content);
  for (const auto& page : copy.differences_from(inode.cached->content))
    fits &= storage_.store(inode.cached, page.offset, page.bytes);
  return fits;
}

void DataDirectory::collect_stores() {
  const ChildDoor door;
  std::erase_if(shown_, [](const auto& entry) { return entry.second.inode.expired(); });
  for (const auto& [number, shown] : shown_) collect_stores(*shown.inode.lock());
}

void DataDirectory::close() {
  collect_stores();
  for (const auto& [number, shown] : shown_) {
    const std::shared_ptr<Inode> inode = shown.inode.lock();
    inode->cached->mode = inode->mode;
    inode->cached->attributes = inode->attributes;
  }
}

bool DataDirectory::store(const Inode& inode, uint64_t offset, std::string_view bytes) {
  if (!storage_.store(inode.cached, offset, bytes)) return false;
  if (shown_.at(inode.number).has_copy) HostCopy(inode.content).write(offset, bytes);
  return true;
}

std::string DataDirectory::read(const Inode& inode, uint64_t offset, uint64_t max_bytes) const {
  const Content& content = inode.cached->content;
  if (offset >= content.size() || !shown_.at(inode.number).is_writable)
    return content.read(offset, max_bytes);
  return HostCopy::for_reading(inode.content)
      .read(offset, std::min(max_bytes, content.size() - offset));
}

}  // namespace seedbed::guest
