#include "sim/os/supervisor/root/packed_host.h"

#include <filesystem>

#include "sim/core/hash.h"
#include "sim/os/process/inspection.h"
#include "sim/os/supervisor/file_tree.h"

namespace seedbed::guest {

const PackedHost* PackedHost::active() {
  const HostView& view = host_view();
  return view.is_packed() ? static_cast<const PackedHost*>(&view) : nullptr;
}

const PackedHost* PackedHost::for_path(const std::string& path) {
  const PackedHost* const host = active();
  if (host == nullptr || is_within(path, "/dev")) return nullptr;
  if (!Inspection::holds_run()) return host;
  // The user's own command comes from this machine, with whatever it needs and the bundle lacks.
  const auto entry = host->files.find(path);
  const bool is_lacking = entry == host->files.end() || entry->second.withheld_size.has_value();
  return is_lacking ? nullptr : host;
}

bool PackedHost::is_unknown(const std::string& path) const {
  return !files.contains(path) && !absent.contains(path) && !listed.contains(directory_of(path));
}

const PackedFile* PackedHost::follow(const std::string& path) const {
  std::error_code ignored;
  const std::optional<std::string> real =
      canonical_in(files, std::filesystem::absolute(path.empty() ? "." : path, ignored));
  const auto entry = real ? files.find(*real) : files.end();
  return entry == files.end() ? nullptr : &entry->second;
}

std::optional<std::string> PackedHost::canonical(const std::string& path) const {
  return follow(path) == nullptr || !path.starts_with('/') ? std::nullopt
                                                           : canonical_in(files, path);
}

mode_t PackedHost::mode_of(const std::string& path) const {
  const PackedFile* const file = follow(path);
  return file == nullptr ? 0 : file->mode;
}

bool PackedHost::is_executable(const std::string& path) const {
  const mode_t mode = mode_of(path);
  return S_ISREG(mode) && (mode & (S_IXUSR | S_IXGRP | S_IXOTH)) != 0;
}

std::string PackedHost::content_of(const std::string& path) const {
  const PackedFile* const file = follow(path);
  return file != nullptr && S_ISREG(file->mode) ? file->content : "";
}

std::vector<std::string> PackedHost::names_in(const std::string& folder, size_t /*limit*/,
                                              std::error_code& error) const {
  const std::optional<std::string> real = canonical(folder);
  if (!real) error = std::make_error_code(std::errc::no_such_file_or_directory);
  std::map<std::string, mode_t> listing;
  if (real) list_packed(files, *real, listing);
  std::vector<std::string> names;
  names.reserve(listing.size());
  for (const auto& [name, type] : listing) names.push_back(name);
  return names;
}

uint64_t PackedHost::key_of_files() const {
  uint64_t key = 0;
  for (const auto& [path, file] : files) key = hash_bytes(file.content, hash_bytes(path, key));
  return key;
}

void PackedHost::locate(const std::string& path, Location& location) const {
  if (is_unknown(path)) unknown_paths.insert(path);
  const auto entry = files.find(path);
  if (entry == files.end()) return;
  const PackedFile& file = entry->second;
  location.packed_as = path;  // `path` may be a member of `location`
  location.packed = &file;
  location.mode = file.mode;
  location.source = S_ISREG(file.mode) ? file.content : "";
  if (S_ISLNK(file.mode)) location.target = file.content;
}

const PackedProgram* PackedHost::program_of(const Location& file) const {
  const auto found = file.packed_as.empty() ? programs.end() : programs.find(file.host_path());
  return found == programs.end() ? nullptr : &found->second;
}

mode_t type_on_host(const std::string& path) {
  if (const PackedHost* const host = PackedHost::for_path(path)) {
    const auto entry = host->files.find(path);
    return entry == host->files.end() ? 0 : entry->second.mode & S_IFMT;
  }
  host_view().note(path, HostUse::kName);
  struct stat status {};
  return lstat(path.c_str(), &status) == 0 ? status.st_mode & S_IFMT : 0;
}

}  // namespace seedbed::guest
