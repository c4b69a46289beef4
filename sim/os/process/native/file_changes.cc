#include "sim/os/process/native/file_changes.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <utility>

#include "sim/os/process/host/project.h"
#include "sim/os/process/native/confinement.h"
#include "sim/os/process/temporary_root.h"

namespace seedbed {
namespace {

namespace fs = std::filesystem;

constexpr auto kSkipUnreadable = fs::directory_options::skip_permission_denied;

fs::file_type type_of_entry(const fs::path& path) {
  std::error_code ignored;
  return symlink_status(path, ignored).type();
}

bool is_real_folder(const fs::path& path) {
  return type_of_entry(path) == fs::file_type::directory;
}

bool is_ordinary_entry(const fs::path& path) {
  using enum fs::file_type;
  const fs::file_type type = type_of_entry(path);
  return type == regular || type == directory || type == symlink;
}

// Build tools compare the times of files.
void copy_with_time(const fs::path& source, const fs::path& target) {
  copy_file(source, target);
  last_write_time(target, last_write_time(source));
}

// How the overlay treats the host's entries at the same path.
enum class LowerFolder : uint8_t { kShown, kHidden, kAbsent };

void add_overlay_changes(const ChangedFolder& root, const fs::path& folder, LowerFolder lower,
                         FileChanges& changes) {
  if (lower == LowerFolder::kHidden) {
    for (const fs::path& old : fs::directory_iterator(root.original / folder, kSkipUnreadable))
      changes[folder / old.filename()] = FileChange::kRemoved;
  }
  for (const fs::path& entry : fs::directory_iterator(root.written / folder, kSkipUnreadable)) {
    const fs::path name = folder / entry.filename();
    if (is_whiteout(entry)) changes[name] = FileChange::kRemoved;
    if (!is_ordinary_entry(entry)) continue;
    changes[name] = FileChange::kWritten;
    if (!is_real_folder(entry)) continue;
    LowerFolder below = is_opaque(entry) ? LowerFolder::kHidden : lower;
    if (lower == LowerFolder::kAbsent || !is_real_folder(root.original / name)) {
      below = LowerFolder::kAbsent;
    } else {
      changes.erase(name);
    }
    add_overlay_changes(root, name, below, changes);
  }
}

void link_neighbours(const fs::path& original, const fs::path& root) {
  for (fs::path own = original; own.has_relative_path(); own = own.parent_path()) {
    for (const fs::path& other : fs::directory_iterator(own.parent_path(), kSkipUnreadable)) {
      if (other != own) create_symlink(other, root / other.relative_path());
    }
  }
}

}  // namespace

FileChanges changes_in_overlay(const ChangedFolder& folder) {
  FileChanges changes;
  add_overlay_changes(folder, "", LowerFolder::kShown, changes);
  return changes;
}

FolderCopy::FolderCopy(fs::path original, const fs::path& root, std::vector<fs::path> linked)
    : original_(std::move(original)) {
  create_directories(root / original_.relative_path());
  link_neighbours(original_, root);
  for (fs::recursive_directory_iterator entry(original_, kSkipUnreadable); entry != end(entry);
       ++entry) {
    const fs::path& source = entry->path();
    const fs::path target = root / source.relative_path();
    if (std::ranges::count(linked, source) > 0) {
      entry.disable_recursion_pending();
      create_symlink(source, target);
    } else if (entry->is_symlink()) {
      const fs::path text = read_symlink(source);
      const bool is_inside = lies_in(text.native(), original_.native());
      create_symlink(is_inside ? root / text.relative_path() : text, target);
    } else if (entry->is_directory()) {
      create_directory(target);
    } else if (entry->is_regular_file() && access(source.c_str(), R_OK) == 0) {
      copy_with_time(source, target);
    } else {
      continue;
    }
    versions_[source.lexically_relative(original_)] = version_of(target);
  }
}

// The entries of a folder are compared one by one, so it has only its type.
FolderCopy::Version FolderCopy::version_of(const fs::path& path) {
  struct stat status {};
  if (lstat(path.c_str(), &status) != 0 || S_ISDIR(status.st_mode))
    return {.mode = status.st_mode & S_IFMT};
  return {.inode = status.st_ino,
          .bytes = status.st_size,
          .modified_ns = status.st_mtim.tv_sec * 1'000'000'000 + status.st_mtim.tv_nsec,
          .mode = status.st_mode};
}

FileChanges FolderCopy::changes_in(const fs::path& copy) const {
  FileChanges changes;
  for (const auto& [name, version] : versions_)
    changes.emplace_hint(changes.end(), name, FileChange::kRemoved);
  if (!is_real_folder(copy)) return changes;
  for (const fs::path& entry : fs::recursive_directory_iterator(copy, kSkipUnreadable)) {
    const fs::path name = entry.lexically_relative(copy);
    const auto copied = versions_.find(name);
    if (copied != versions_.end() && copied->second == version_of(entry)) {
      changes.erase(name);
    } else if (is_ordinary_entry(entry)) {
      changes[name] = FileChange::kWritten;
    }
  }
  // What a removed or replaced folder held is gone with it.
  std::erase_if(changes, [&](const auto& change) {
    return !is_real_folder(copy / change.first.parent_path());
  });
  return changes;
}

void place_entry(const fs::path& source, const fs::path& target) {
  if (is_real_folder(source) && is_real_folder(target)) return;
  remove_tree(target);
  if (is_real_folder(source)) {
    create_directory(target);
  } else if (is_symlink(source)) {
    copy_symlink(source, target);
  } else if (link(source.c_str(), target.c_str()) != 0) {
    copy_with_time(source, target);  // on another file system
  }
}

}  // namespace seedbed
