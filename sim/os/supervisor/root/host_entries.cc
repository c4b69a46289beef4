#include "sim/os/supervisor/root/host_entries.h"

#include <filesystem>

#include "sim/os/process/host/project.h"
#include "sim/os/process/host_limits.h"
#include "sim/os/process/inspection.h"
#include "sim/os/supervisor/call_log.h"
#include "sim/os/supervisor/root/packed_host.h"
#include "sim/os/supervisor/trace/tracee.h"

namespace seedbed::guest {
namespace {

// Runtimes validate the caches of installed packages by their times, so those stay as they are.
bool is_users_own(const std::string& path) { return package_of(path).empty(); }

Location made_up_folder(std::string path) {
  static const PackedFile kFolder{.user = std::nullopt, .group = std::nullopt};
  return {.path = std::move(path), .mode = kFolder.mode, .packed = &kFolder};
}

// A checkout's modes depend on the umask. A mode for the owner alone is deliberate.
mode_t usual_mode(mode_t mode) {
  if (S_ISLNK(mode) || (mode & (S_IRWXG | S_IRWXO)) == 0) return mode;
  return (mode & S_IFMT) | ((mode & S_IXUSR) != 0 ? 0755 : 0644);
}

}  // namespace

Location on_host(Location location) {
  const std::string& path = location.host_path();
  if (const PackedHost* const packed = PackedHost::for_path(path)) {
    packed->locate(path, location);
    return location;
  }
  host_view().note(path, HostUse::kName);
  struct stat status {};
  if (lstat(path.c_str(), &status) != 0) {
    if (errno != ENOENT) throw CallError{note_host_error(errno)};
    return location;
  }
  location.mode = status.st_mode;
  std::error_code ignored;
  if (S_ISLNK(location.mode)) location.target = std::filesystem::read_symlink(path, ignored);
  return location;
}

void list_on_host(const std::string& directory, std::map<std::string, mode_t>& listing) {
  if (const PackedHost* const packed = PackedHost::for_path(directory)) {
    list_packed(packed->files, directory, listing);
    if (packed->listed.contains(directory)) return;
    packed->unknown_paths.insert(path_in(directory, "*"));
    // The user's own command gets the further entries from this machine.
    if (!Inspection::holds_run() || !S_ISDIR(view_of_machine().mode_of(directory))) return;
  }
  host_view().note(directory, HostUse::kEntries);
  std::error_code error;
  for (std::filesystem::directory_iterator entry(directory, error); !error && entry != end(entry);
       entry.increment(error)) {
    std::error_code ignored;
    listing[entry->path().filename()] = entry->is_symlink(ignored)        ? S_IFLNK
                                        : entry->is_directory(ignored)    ? S_IFDIR
                                        : entry->is_regular_file(ignored) ? S_IFREG
                                                                          : 0;
  }
  if (error) throw CallError{note_host_error(error.value())};
}

Location on_closed_host(const ClosedEnvironment& closed, std::string path, bool is_shared) {
  using Closed = ClosedEnvironment;
  if (path == Closed::kRoot || path == Closed::kHome) return made_up_folder(std::move(path));
  if (path == closed.project || path == closed.ready_scenarios) {
    std::string target = closed.shown(path);
    return {.path = std::move(path), .mode = S_IFLNK | 0777, .target = std::move(target)};
  }
  if (!lies_in(path, Closed::kRoot)) return on_host({.path = std::move(path)});
  const std::string source = closed.on_host(path);
  const bool is_normalised = !is_shared && is_users_own(source);
  if (source.empty() ||
      (is_normalised && source.ends_with(path_in("", std::string(kCompiledModules)))))
    return {.path = std::move(path)};
  Location location = on_host({.path = std::move(path), .source = source});
  if (S_ISLNK(location.mode) && location.target.starts_with("..")) {
    // The folders above the project are not where they were.
    const std::string target =
        (std::filesystem::path(directory_of(source)) / location.target).lexically_normal();
    if (closed.shown(target) == target) location.target = target;
  }
  if (location.exists() && is_normalised) location.mode = usual_mode(location.mode);
  location.has_fixed_time = is_normalised;
  return location;
}

void list_on_closed_host(const ClosedEnvironment& closed, const std::string& directory,
                         std::map<std::string, mode_t>& listing) {
  using Closed = ClosedEnvironment;
  if (!lies_in(directory, Closed::kRoot)) {
    list_on_host(directory, listing);
  } else if (const std::string source = closed.on_host(directory); !source.empty()) {
    list_on_host(source, listing);
    if (is_users_own(path_in(source, "_"))) listing.erase(std::string(kCompiledModules));
  }
  for (const std::string_view folder : {Closed::kRoot, Closed::kHome, Closed::kProject}) {
    if (directory_of(std::string(folder)) == directory)
      listing[std::string(folder.substr(folder.rfind('/') + 1))] = S_IFDIR;
  }
}

Location shown_at(const std::string& path, const std::string& source,
                  const ClosedEnvironment* closed) {
  try {
    if (closed == nullptr || closed->shown(source) == source)
      return on_host({.path = path, .source = source});
    Location location = on_closed_host(*closed, closed->shown(source), false);
    location.path = path;
    return location;
  } catch (const CallError& error) {
    if (error.number != ENOTDIR) throw;
    return {.path = path};
  }
}

bool list_source(const std::string& source, const ClosedEnvironment* closed,
                 std::map<std::string, mode_t>& listing) {
  if (!S_ISDIR(shown_at(source, source, closed).mode)) return false;
  closed == nullptr ? list_on_host(source, listing)
                    : list_on_closed_host(*closed, closed->shown(source), listing);
  return true;
}

void note_use_of_content(const Location& file, CallLog* log) {
  if (!S_ISREG(file.mode) || file.inode != nullptr || file.is_virtual) return;
  if (file.packed != nullptr && file.packed->withheld_size) {
    if (const PackedHost* const packed = PackedHost::active())
      packed->withheld_paths.insert(file.path);
    note_shortage(Shortage::kNotPacked);
    throw CallError{EIO};
  }
  host_view().note(file.host_path(), HostUse::kContent);
  if (log != nullptr && !file.name_on_host().empty()) log->note_input(file.name_on_host());
}

}  // namespace seedbed::guest
