#include "sim/os/supervisor/file_tree.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <utility>

#include "sim/core/guard.h"
#include "sim/core/hash.h"
#include "sim/os/process/child.h"
#include "sim/os/process/host_limits.h"
#include "sim/os/process/temporary_root.h"
#include "sim/os/supervisor/data/host_copy.h"
#include "sim/os/supervisor/data/saved_files.h"
#include "sim/os/supervisor/data/storage.h"
#include "sim/os/supervisor/description.h"
#include "sim/os/supervisor/root/host_entries.h"
#include "sim/os/supervisor/root/packed_host.h"
#include "sim/os/supervisor/root/root_files.h"
#include "sim/os/supervisor/trace/tracee.h"

namespace seedbed::guest {
namespace {

namespace fs = std::filesystem;

constexpr int kMaxSymbolicLinks = 40;
constexpr size_t kMaxNameBytes = 255;

std::string below(const std::string& directory) { return directory == "/" ? "/" : directory + "/"; }

// Returns 0 or an errno. The Ticker's signal interrupts sendfile(2), even on a local disk.
// fs::copy_file() then goes on with streams, which can report a truncated copy as a success.
int copy_host_file(const std::string& original, const Inode& copy) {
  const int from = open(original.c_str(), O_RDONLY | O_CLOEXEC);
  if (from < 0) return errno;
  const int to = open(copy.content.c_str(), O_WRONLY | O_CLOEXEC);
  struct stat status {};
  int error = to < 0 || fstat(from, &status) != 0 ? errno : 0;
  std::string buffer(size_t{64} << 10, '\0');
  for (off_t done = 0; error == 0 && done < status.st_size;) {
    ssize_t count = pread(from, buffer.data(), buffer.size(), done);
    if (count == 0) break;
    if (count > 0) count = pwrite(to, buffer.data(), static_cast<size_t>(count), done);
    if (count > 0) done += count;
    if (count < 0 && errno != EINTR) error = errno;
  }
  if (to >= 0) ::close(to);
  ::close(from);
  return error;
}

// Pushes the components of `path` so that the first one is at the back.
void push_components(std::string_view path, std::vector<std::string>& pending) {
  pending.reserve(pending.size() + static_cast<size_t>(std::ranges::count(path, '/')) + 1);
  while (!path.empty()) {
    const size_t slash = path.rfind('/');
    const std::string_view name = path.substr(slash + 1);
    if (!name.empty()) pending.emplace_back(name);
    path = path.substr(0, slash == std::string_view::npos ? 0 : slash);
  }
}

Location with_inode(std::string path, const std::shared_ptr<Inode>& inode) {
  return {.path = std::move(path), .mode = inode->mode, .inode = inode, .target = inode->target};
}

}  // namespace

bool is_within(const std::string& path, const std::string& folder) {
  return path.starts_with(folder) &&
         (path.size() == folder.size() || path[folder.size()] == '/' || folder == "/");
}

uint64_t inode_number_of(const std::string& path) { return (hash_bytes(path) >> 16) | 1; }

std::string directory_of(const std::string& path) {
  return path.substr(0, std::max<size_t>(path.rfind('/'), 1));
}

std::string path_in(const std::string& directory, const std::string& name) {
  return below(directory) + name;
}

Attributes attributes_on_host(const Location& file) {
  if (const PackedFile* const packed = file.packed; packed != nullptr && file.packed_as.empty()) {
    const std::chrono::seconds time(packed->modified);
    return {packed->user, packed->group, false, time, time, time};
  }
  Attributes attributes{.has_host_mode = true};
  if (!S_ISREG(file.mode) || file.has_fixed_time) return attributes;
  struct stat status {};
  if (file.packed != nullptr) status.st_mtim = {file.packed->modified, file.packed->nanoseconds};
  if (file.packed != nullptr || stat(file.host_path().c_str(), &status) == 0) {
    attributes.accessed = attributes.modified = attributes.changed =
        std::chrono::seconds(status.st_mtim.tv_sec) + Duration(status.st_mtim.tv_nsec);
  }
  return attributes;
}

Inode::~Inode() {
  const ChildDoor door;
  if (memory >= 0) {
    ::close(memory);
  } else if (!content.empty()) {
    SavedFiles::remove(content);
  }
}

FileId Location::id() const {
  using enum FileId::Device;
  if (inode == nullptr) return {kRoot, inode_number_of(path)};
  if (!inode->origin.empty()) return {kRoot, inode_number_of(inode->origin)};
  return {inode->cached == nullptr ? kRoot : kDisk, inode->number};
}

FileTree::FileTree(std::vector<std::string> shared, std::shared_ptr<LockTable> shared_locks)
    : shared_(std::move(shared)), shared_locks_(std::move(shared_locks)) {}

FileTree::~FileTree() {
  const ChildDoor door;
  entries_.clear();
  std::error_code ignored;
  if (!folder_.empty() && SavedFiles::active() == nullptr) fs::remove_all(folder_, ignored);
}

void FileTree::close(std::shared_ptr<const ClosedEnvironment> closed) {
  closed_ = std::move(closed);
  for (std::string& path : shared_) path = shown(path);
}

std::string FileTree::shown(std::string text) const {
  return closed_ == nullptr ? std::move(text) : closed_->shown(std::move(text));
}

// What lies under the node's own entry at `path`.
Location FileTree::unchanged(std::string path) const {
  if (own_root_ != nullptr && (!is_shared(path) || own_root_->mount_around(path) != nullptr))
    return own_root_->find(path);
  if (closed_ == nullptr) return on_host({.path = std::move(path)});
  const bool is_in_shared_path = is_shared(path);
  return on_closed_host(*closed_, std::move(path), is_in_shared_path);
}

bool FileTree::has_unchanged(const std::string& path) const {
  if (own_root_ != nullptr) return own_root_->find(path).exists();
  if (closed_ == nullptr || !is_within(path, std::string(ClosedEnvironment::kRoot)))
    return type_on_host(path) != 0;
  const std::string source = closed_->on_host(path);
  return !source.empty() && type_on_host(source) != 0;
}

bool FileTree::is_shared(const std::string& path) const {
  return std::any_of(shared_.begin(), shared_.end(),
                     [&](const std::string& shared) { return is_within(path, shared); });
}

std::string FileTree::any_private_file() const {
  for (const auto& [path, inode] : entries_) {
    if (own_root_ != nullptr && own_root_->mounts().contains(path)) continue;
    if (inode != nullptr && S_ISREG(inode->mode) && inode->cached == nullptr) return path;
  }
  return "";
}

const std::shared_ptr<Inode>* FileTree::entry_at(const std::string& path) const {
  if (const auto entry = entries_.find(path); entry != entries_.end()) return &entry->second;
  return common_disk_ == nullptr ? nullptr : common_disk_->entry_at(path_on_disk(path));
}

std::shared_ptr<Inode> FileTree::inode_at(const std::string& path) const {
  const std::shared_ptr<Inode>* const entry = entry_at(path);
  return entry == nullptr ? nullptr : *entry;
}

Location FileTree::own_file_at(const std::string& path) const {
  const std::shared_ptr<Inode> inode = inode_at(path);
  return inode == nullptr ? Location{.path = path} : with_inode(path, inode);
}

FileId FileTree::id_at(const std::string& path) const {
  return Location{.path = path, .inode = inode_at(path)}.id();
}

uint64_t FileTree::inode_number_at(const std::string& path) const {
  const std::shared_ptr<Inode> inode = inode_at(path);
  return inode == nullptr ? inode_number_of(path) : inode->number;
}

Location FileTree::root() const {
  if (const std::shared_ptr<Inode> copy = copy_of("/")) return with_inode("/", copy);
  return is_in_image() ? unchanged("/") : Location{"/", S_IFDIR | 0755};
}

Location FileTree::parent_of(const Location& file) const {
  const std::string path = directory_of(file.path);
  if (const std::shared_ptr<Inode> inode = inode_at(path)) return with_inode(path, inode);
  return path == "/" ? root() : unchanged(path);
}

std::shared_ptr<Inode> FileTree::copy_of(const std::string& origin) const {
  const auto copy = copies_.find(origin);
  return copy == copies_.end() ? nullptr : copy->second.lock();
}

Location FileTree::current(const Location& file) const {
  const std::shared_ptr<Inode> inode = file.inode != nullptr ? file.inode : copy_of(file.path);
  if (inode == nullptr) return file;
  const bool has_moved = !inode->path.empty() && inode_at(file.path) != inode;
  if (!has_moved) return with_inode(file.path, inode);
  const bool is_common = common_disk_ != nullptr && inode->cached != nullptr;
  return with_inode(is_common ? path_of_disk_file(inode->path) : inode->path, inode);
}

Location FileTree::look_up(const Location& parent, const std::string& name,
                           const PathWalker& walker) const {
  if (name.size() > kMaxNameBytes) throw CallError{ENAMETOOLONG};
  std::string path = path_in(parent.path, name);
  if (walker.find_virtual) {
    if (std::optional<Location> found = walker.find_virtual(path)) return std::move(*found);
  }
  const std::shared_ptr<Inode>* const entry = entry_at(path);
  if (entry != nullptr && *entry != nullptr) return with_inode(std::move(path), *entry);
  const bool is_unchanged =
      entry == nullptr &&
      (parent.shows_host() || (own_root_ != nullptr && own_root_->leads_to_mount(path)));
  return is_unchanged ? unchanged(std::move(path)) : Location{.path = std::move(path)};
}

bool FileTree::may_differ_from_host(const std::string& path) const {
  const std::shared_ptr<Inode>* const entry = entry_at(path);
  if (entry == nullptr) return is_shared(path);
  return *entry == nullptr || !(*entry)->shows_host || (*entry)->cached != nullptr;
}

bool FileTree::has_own_names_in(const std::string& directory) const {
  const std::string prefix = path_in(directory, "");
  for (auto entry = entries_.upper_bound(prefix);
       entry != entries_.end() && entry->first.starts_with(prefix); ++entry) {
    if (directory_of(entry->first) == directory) return true;
  }
  return false;
}

Location FileTree::resolve(const std::string& path, Follow follow, const PathWalker& walker) const {
  bool names_directory = path.ends_with('/');
  std::vector<std::string> pending;
  push_components(path, pending);
  std::vector<Location> walked;
  walked.reserve(pending.size() + 1);
  walked.push_back(root());
  for (int links = 0; !pending.empty();) {
    if (!S_ISDIR(walked.back().mode)) throw CallError{walked.back().exists() ? ENOTDIR : ENOENT};
    if (walker.require_search) walker.require_search(walked.back());
    const std::string name = std::move(pending.back());
    pending.pop_back();
    if (follow == Follow::kToCreate && names_directory && pending.empty()) throw CallError{EISDIR};
    if (name == ".." && walked.size() > 1) walked.pop_back();
    if (name == "." || name == "..") continue;
    Location next = look_up(walked.back(), name, walker);
    const bool follows = follow != Follow::kNo || names_directory || !pending.empty();
    const Location* const opened = next.description ? next.description->location() : nullptr;
    if (!S_ISLNK(next.mode) || !follows || (next.description != nullptr && opened == nullptr)) {
      walked.push_back(std::move(next));
    } else if (opened != nullptr && !S_ISDIR(opened->mode)) {
      walked.push_back(current(*opened));  // it may have no name
    } else {
      if (++links > kMaxSymbolicLinks) throw CallError{ELOOP};
      if (next.target.starts_with('/')) walked.resize(1);
      names_directory |= pending.empty() && next.target.ends_with('/');
      push_components(next.target, pending);
    }
  }
  if (names_directory && walked.back().exists() && !S_ISDIR(walked.back().mode))
    throw CallError{ENOTDIR};
  return std::move(walked.back());
}

std::map<std::string, mode_t> FileTree::list(const Location& directory) const {
  std::map<std::string, mode_t> listing;
  for (const std::string& name : directory.names) listing[name] = 0;
  if (directory.is_virtual) return listing;
  if (own_root_ != nullptr) {
    directory.shows_host() ? own_root_->list(directory.path, listing)
                           : own_root_->list_mounts(directory.path, listing);
  } else if (directory.shows_host()) {
    closed_ != nullptr ? list_on_closed_host(*closed_, directory.path, listing)
                       : list_on_host(directory.path, listing);
  }
  if (common_disk_ != nullptr && is_on_disk(directory.path))
    common_disk_->list_entries(path_on_disk(directory.path), listing);
  list_entries(directory.path, listing);
  return listing;
}

void FileTree::list_entries(const std::string& directory,
                            std::map<std::string, mode_t>& listing) const {
  const std::string prefix = below(directory);
  for (auto entry = entries_.lower_bound(prefix);
       entry != entries_.end() && entry->first.starts_with(prefix); ++entry) {
    const std::string name = entry->first.substr(prefix.size());
    if (name.empty() || name.find('/') != std::string::npos) continue;
    listing.erase(name);
    if (entry->second != nullptr) listing[name] = entry->second->mode & S_IFMT;
  }
}

std::string FileTree::new_content() {
  if (folder_.empty()) {
    std::error_code error;
    const SavedFiles* const saved = SavedFiles::active();
    const fs::path parent = saved != nullptr ? saved->folder() : TemporaryRoot::path(error);
    const fs::path made = error ? "" : make_unique_folder(parent, "seedbed-node");
    if (made.empty()) {
      note_host_error(error ? error.value() : errno);
      note_shortage(Shortage::kTemporaryFolder);
      throw failure_after(host_shortage());
    }
    folder_ = fs::canonical(made, error);  // as /proc/PID/maps names it
  }
  std::string path = fmt::format("{}/{}", folder_, next_inode_);
  const int file = open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0700);
  if (file < 0) throw CallError{note_host_error(errno)};
  ::close(file);
  return path;
}

void FileTree::set_entry(const std::string& path, std::shared_ptr<Inode> inode) {
  std::shared_ptr<Inode>& entry = entries_[path];
  if (inode != nullptr && inode->links++ == 0) inode->path = path;
  if (entry != nullptr) --entry->links;
  entry = std::move(inode);
  if (entry == nullptr && !is_common_disk_ && !has_unchanged(path))
    entries_.erase(path);  // there is nothing to hide
}

std::shared_ptr<Inode> FileTree::new_inode(mode_t mode, const Attributes& attributes) {
  auto inode = std::make_shared<Inode>();
  inode->number = 2 * ++next_inode_;  // those of the host's files are odd
  inode->mode = mode;
  inode->attributes = attributes;
  if (S_ISREG(mode)) {
    private_space_.add_file(inode);
    inode->content = new_content();
  }
  return inode;
}

void FileTree::create(Location& absent, mode_t mode, const Attributes& attributes) {
  absent.inode = new_inode(mode, attributes);
  absent.inode->target = absent.target;
  absent.mode = mode;
  set_entry(absent.path, absent.inode);
}

void FileTree::note_copy(const Location& file) {
  file.inode->origin = file.path;
  copies_[file.path] = file.inode;
}

void FileTree::make_private(Location& file, bool keeps_content) {
  if (file.inode != nullptr) return;
  const bool copies = keeps_content && S_ISREG(file.mode);
  const std::string original = file.host_path();
  if (copies && access(original.c_str(), R_OK) != 0) throw CallError{note_host_error(errno)};
  if (struct stat status{}; copies && stat(original.c_str(), &status) == 0)
    private_space_.take(static_cast<uint64_t>(status.st_size));
  create(file, file.mode, attributes_on_host(file));
  file.packed = nullptr;
  file.packed_as.clear();
  note_copy(file);
  file.inode->number = inode_number_of(file.path);
  file.inode->shows_host = S_ISDIR(file.mode);
  if (!copies) return;
  const int error = copy_host_file(original, *file.inode);
  if (error != 0) throw CallError{note_host_error(error)};
}

void FileTree::link(const Location& file, const Location& absent) {
  set_entry(absent.path, file.inode);
}

void FileTree::provide_content(Inode& inode) {
  if (!inode.content.empty()) return;
  ++next_inode_;
  inode.content = new_content();
}

void FileTree::forget_below(const std::string& directory) {
  const std::string prefix = below(directory);
  auto entry = entries_.lower_bound(prefix);
  while (entry != entries_.end() && entry->first.starts_with(prefix)) entry = entries_.erase(entry);
}

void FileTree::remove(const Location& location) {
  if (S_ISDIR(location.mode)) forget_below(location.path);
  set_entry(location.path, nullptr);
}

void FileTree::rename(const Location& from, const Location& to) {
  if (to.exists()) remove(to);
  const std::string prefix = below(from.path);
  for (auto entry = entries_.lower_bound(prefix);
       entry != entries_.end() && entry->first.starts_with(prefix);) {
    auto moved = entries_.extract(entry++);
    moved.key() = below(to.path) + moved.key().substr(prefix.size());
    if (moved.mapped() != nullptr) moved.mapped()->path = moved.key();
    entries_.insert(std::move(moved));
  }
  set_entry(to.path, from.inode);
  set_entry(from.path, nullptr);
  from.inode->path = to.path;
}

void FileTree::copy_to(const std::string& folder, const std::string& start) const {
  auto all = entries_;
  if (common_disk_ != nullptr) {
    for (const auto& [path, inode] : common_disk_->entries_) all[path_of_disk_file(path)] = inode;
  }
  for (const auto& [path, inode] : all) {
    if (path.empty() || inode == nullptr || inode->shows_host) continue;
    const fs::path copy = path.starts_with(below(start))
                              ? below(folder) + path.substr(below(start).size())
                              : below(folder) + "_root" + path;
    fs::create_directories(S_ISDIR(inode->mode) ? copy : copy.parent_path());
    if (S_ISLNK(inode->mode)) fs::create_symlink(inode->target, copy);
    if (!S_ISREG(inode->mode)) continue;
    if (inode->cached == nullptr) {
      fs::copy_file(inode->content, copy);
    } else {
      HostCopy(copy).fill(inode->cached->content);
    }
    fs::permissions(copy, static_cast<fs::perms>((inode->mode & 0777) | 0600));
  }
}

}  // namespace seedbed::guest
