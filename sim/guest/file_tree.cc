#include "sim/guest/file_tree.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <utility>

#include "sim/child/child.h"
#include "sim/core/guard.h"
#include "sim/core/hash.h"
#include "sim/guest/data/host_copy.h"
#include "sim/guest/data/storage.h"
#include "sim/guest/trace/tracee.h"

namespace seedbed::guest {
namespace {

namespace fs = std::filesystem;

constexpr int kMaxSymbolicLinks = 40;
constexpr size_t kMaxNameBytes = 255;

std::string below(const std::string& directory) { return directory == "/" ? "/" : directory + "/"; }

// Pushes the components of `path` so that the first one is at the back.
void push_components(std::string_view path, std::vector<std::string>& pending) {
  while (!path.empty()) {
    const size_t slash = path.rfind('/');
    const std::string_view name = path.substr(slash + 1);
    if (!name.empty()) pending.emplace_back(name);
    path = path.substr(0, slash == std::string_view::npos ? 0 : slash);
  }
}

Location on_host(std::string path) {
  Location location{.path = std::move(path)};
  struct stat status {};
  if (lstat(location.path.c_str(), &status) != 0) {
    if (errno != ENOENT) throw CallError{errno};
    return location;
  }
  location.mode = status.st_mode;
  std::error_code ignored;
  if (S_ISLNK(location.mode)) location.target = fs::read_symlink(location.path, ignored);
  return location;
}

// True if the entries of `directory` include those that the host has at its path.
bool shows_host(const Location& directory) {
  const Inode* const inode = directory.inode.get();
  return inode == nullptr || (inode->cached != nullptr && inode->cached->shows_host);
}

}  // namespace

bool is_within(const std::string& path, const std::string& folder) {
  return path.starts_with(folder) &&
         (path.size() == folder.size() || path[folder.size()] == '/' || folder == "/");
}

uint64_t inode_number_of(const std::string& path) { return (hash_bytes(path) >> 16) | 1; }

Inode::~Inode() {
  const ChildDoor door;
  if (!content.empty()) unlink(content.c_str());
}

FileTree::FileTree(std::vector<std::string> shared) : shared_(std::move(shared)) {}

FileTree::~FileTree() {
  const ChildDoor door;
  entries_.clear();
  std::error_code ignored;
  if (!folder_.empty()) fs::remove_all(folder_, ignored);
}

bool FileTree::is_shared(const std::string& path) const {
  return std::any_of(shared_.begin(), shared_.end(),
                     [&](const std::string& shared) { return is_within(path, shared); });
}

std::string FileTree::any_private_file() const {
  for (const auto& [path, inode] : entries_) {
    if (inode != nullptr && S_ISREG(inode->mode) && inode->cached == nullptr) return path;
  }
  return "";
}

Location FileTree::look_up(const Location& parent, const std::string& name,
                           const VirtualFiles& virtual_files) const {
  if (name.size() > kMaxNameBytes) throw CallError{ENAMETOOLONG};
  std::string path = below(parent.path) + name;
  if (is_within(path, "/proc") || is_within(path, "/sys")) return virtual_files(path);
  const auto entry = entries_.find(path);
  if (entry == entries_.end() && shows_host(parent)) return on_host(std::move(path));
  if (entry == entries_.end() || entry->second == nullptr) return {.path = std::move(path)};
  const Inode& inode = *entry->second;
  return {
      .path = std::move(path), .mode = inode.mode, .inode = entry->second, .target = inode.target};
}

Location FileTree::resolve(const std::string& path, Follow follow,
                           const VirtualFiles& virtual_files) const {
  const bool names_directory = path.ends_with('/');
  std::vector<std::string> pending;
  push_components(path, pending);
  std::vector<Location> walked{{.path = "/", .mode = S_IFDIR | 0755}};
  for (int links = 0; !pending.empty();) {
    if (!S_ISDIR(walked.back().mode)) throw CallError{walked.back().exists() ? ENOTDIR : ENOENT};
    const std::string name = std::move(pending.back());
    pending.pop_back();
    if (name == ".." && walked.size() > 1) walked.pop_back();
    if (name == "." || name == "..") continue;
    Location next = look_up(walked.back(), name, virtual_files);
    const bool follows = follow == Follow::kYes || names_directory || !pending.empty();
    if (!S_ISLNK(next.mode) || !follows || next.descriptor) {
      walked.push_back(std::move(next));
      continue;
    }
    if (++links > kMaxSymbolicLinks) throw CallError{ELOOP};
    if (next.target.starts_with('/')) walked.resize(1);
    push_components(next.target, pending);
  }
  if (names_directory && walked.back().exists() && !S_ISDIR(walked.back().mode))
    throw CallError{ENOTDIR};
  return std::move(walked.back());
}

std::map<std::string, mode_t> FileTree::list(const Location& directory) const {
  std::map<std::string, mode_t> listing;
  for (const std::string& name : directory.names) listing[name] = 0;
  if (directory.is_virtual) return listing;
  if (shows_host(directory)) {
    std::error_code error;
    for (fs::directory_iterator entry(directory.path, error); !error && entry != end(entry);
         entry.increment(error)) {
      std::error_code ignored;
      listing[entry->path().filename()] = entry->is_symlink(ignored)        ? S_IFLNK
                                          : entry->is_directory(ignored)    ? S_IFDIR
                                          : entry->is_regular_file(ignored) ? S_IFREG
                                                                            : 0;
    }
    if (error) throw CallError{error.value()};
  }
  const std::string prefix = below(directory.path);
  for (auto entry = entries_.lower_bound(prefix);
       entry != entries_.end() && entry->first.starts_with(prefix); ++entry) {
    const std::string name = entry->first.substr(prefix.size());
    if (name.find('/') != std::string::npos) continue;
    listing.erase(name);
    if (entry->second != nullptr) listing[name] = entry->second->mode & S_IFMT;
  }
  return listing;
}

std::string FileTree::new_content() {
  if (folder_.empty()) {
    std::error_code error;
    std::string pattern = fs::absolute(fs::temp_directory_path(error) / "seedbed-node-XXXXXX");
    if (error || mkdtemp(pattern.data()) == nullptr) {
      throw ChildFailure(
          "could not write a file, because Seedbed cannot create a temporary folder "
          "(set TMPDIR),");
    }
    folder_ = fs::canonical(pattern, error);  // as /proc/PID/maps names it
  }
  std::string path = fmt::format("{}/{}", folder_, next_inode_);
  const int file = open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0700);
  if (file < 0) throw CallError{errno};
  close(file);
  return path;
}

void FileTree::set_entry(const std::string& path, std::shared_ptr<Inode> inode) {
  std::shared_ptr<Inode>& entry = entries_[path];
  if (inode != nullptr) ++inode->links;
  if (entry != nullptr) --entry->links;
  entry = std::move(inode);
  if (struct stat status{}; entry == nullptr && lstat(path.c_str(), &status) != 0)
    entries_.erase(path);  // there is nothing to hide
}

void FileTree::create(Location& absent, mode_t mode, Duration now) {
  auto inode = std::make_shared<Inode>();
  inode->number = 2 * ++next_inode_;  // those of the host's files are odd
  inode->mode = absent.mode = mode;
  inode->modified = now;
  inode->target = absent.target;
  if (S_ISREG(mode)) inode->content = new_content();
  set_entry(absent.path, absent.inode = inode);
}

void FileTree::make_private(Location& file, bool keeps_content) {
  if (file.inode != nullptr) return;
  struct stat status {};
  if (lstat(file.path.c_str(), &status) != 0) throw CallError{errno};
  const bool copies = keeps_content && S_ISREG(file.mode);
  if (copies && access(file.path.c_str(), R_OK) != 0) throw CallError{errno};
  create(file, file.mode, std::chrono::seconds(status.st_mtime));
  file.inode->number = inode_number_of(file.path);
  if (!copies) return;
  std::error_code error;
  fs::copy_file(file.path, file.inode->content, fs::copy_options::overwrite_existing, error);
  chmod(file.inode->content.c_str(), 0700);
  if (error) throw CallError{error.value()};
}

void FileTree::link(const Location& file, const Location& absent) {
  set_entry(absent.path, file.inode);
}

void FileTree::provide_content(Inode& inode) {
  if (!inode.content.empty()) return;
  ++next_inode_;
  inode.content = new_content();
}

std::string FileTree::current_path(const Location& directory) const {
  const auto own = entries_.find(directory.path);
  if (directory.inode == nullptr || (own != entries_.end() && own->second == directory.inode))
    return directory.path;
  for (const auto& [path, inode] : entries_) {
    if (inode == directory.inode) return path;
  }
  return directory.path;
}

void FileTree::forget_below(const std::string& directory) {
  const std::string prefix = below(directory);
  std::erase_if(entries_, [&](const auto& entry) { return entry.first.starts_with(prefix); });
}

void FileTree::check_remove(const Location& location) const {
  if (S_ISDIR(location.mode) && !list(location).empty()) throw CallError{ENOTEMPTY};
}

void FileTree::remove(const Location& location) {
  check_remove(location);
  if (S_ISDIR(location.mode)) forget_below(location.path);
  set_entry(location.path, nullptr);
}

bool FileTree::check_rename(const Location& from, const Location& to) const {
  if (from.path == to.path || (from.inode != nullptr && from.inode == to.inode)) return false;
  if (to.exists() && S_ISDIR(from.mode) != S_ISDIR(to.mode))
    throw CallError{S_ISDIR(to.mode) ? EISDIR : ENOTDIR};
  if (is_within(to.path, from.path)) throw CallError{EINVAL};
  if (S_ISDIR(from.mode) && shows_host(from)) throw CallError{EXDEV};
  check_remove(to);
  return true;
}

void FileTree::rename(Location& from, const Location& to) {
  if (!check_rename(from, to)) return;
  make_private(from);
  if (to.exists()) remove(to);
  const std::string prefix = below(from.path);
  for (auto entry = entries_.lower_bound(prefix);
       entry != entries_.end() && entry->first.starts_with(prefix);) {
    auto moved = entries_.extract(entry++);
    moved.key() = below(to.path) + moved.key().substr(prefix.size());
    entries_.insert(std::move(moved));
  }
  set_entry(to.path, from.inode);
  set_entry(from.path, nullptr);
}

void FileTree::copy_to(const std::string& folder, const std::string& start) const {
  for (const auto& [path, inode] : entries_) {
    if (inode == nullptr) continue;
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
