#include "sim/guest/root/root_files.h"

#include <algorithm>
#include <utility>

#include "sim/child/child.h"
#include "sim/guest/file_tree.h"
#include "sim/guest/root/packed_host.h"

namespace seedbed::guest {
namespace {

std::string required_path(const PackedFiles& files, const std::string& path) {
  const std::optional<std::string> found = canonical_in(files, path);
  if (!found) throw ChildFailure("cannot have " + path + ": its symbolic links form a loop");
  return *found;
}

}  // namespace

void list_packed(const PackedFiles& files, const std::string& directory,
                 std::map<std::string, mode_t>& listing) {
  const std::string prefix = path_in(directory, "");
  auto entry = files.upper_bound(prefix);
  while (entry != files.end() && entry->first.starts_with(prefix)) {
    const size_t slash = entry->first.find('/', prefix.size());
    if (slash == std::string::npos) {
      listing.emplace(entry->first.substr(prefix.size()), entry->second.mode & S_IFMT);
      ++entry;
    } else {
      entry = files.lower_bound(entry->first.substr(0, slash) + '0');  // '0' follows '/'
    }
  }
}

std::optional<std::string> canonical_in(const PackedFiles& files, const std::string& path) {
  constexpr int kMaxLinks = 40;
  std::string walked = "/";
  std::string rest = path;
  int links = 0;
  for (size_t begin = 0; begin < rest.size();) {
    const size_t end = std::min(rest.find('/', begin), rest.size());
    const std::string name = rest.substr(begin, end - begin);
    begin = end + 1;
    if (name == "..") walked = directory_of(walked);
    if (name.empty() || name == "." || name == "..") continue;
    const auto entry = files.find(path_in(walked, name));
    if (entry == files.end() || !S_ISLNK(entry->second.mode)) {
      walked = path_in(walked, name);
      continue;
    }
    if (++links > kMaxLinks) return std::nullopt;
    rest.replace(0, end, entry->second.content);
    if (rest.starts_with('/')) walked = "/";
    begin = 0;
  }
  return walked;
}

RootFiles::RootFiles(std::shared_ptr<const PackedFiles> image) : image_(std::move(image)) {
  for (const char* folder : {"/etc", "/proc", "/sys"}) add_folder(folder);
  mounts_["/dev"] = "/dev";
}

std::string RootFiles::add_folder(const std::string& path) {
  std::string folder = required_path(*image_, path);
  for (std::string above = folder; above != "/"; above = directory_of(above)) {
    if (!image_->contains(above)) added_[above] = {.user = std::nullopt, .group = std::nullopt};
  }
  return folder;
}

void RootFiles::mount(const std::string& target, const std::string& source) {
  const std::string path = required_path(*image_, target);
  add_folder(directory_of(path));
  mounts_[path] = source;
}

void RootFiles::add_disk_folder(const std::string& path) {
  mounts_.emplace(disk_folders.emplace_back(add_folder(path)), "");
}

Location RootFiles::find(std::string path) const {
  Location location{.path = std::move(path)};
  // The innermost mount comes last.
  for (const auto& [target, source] : mounts_) {
    if (is_within(location.path, target))
      location.source = source.empty() ? "" : source + location.path.substr(target.size());
  }
  const bool is_mounted = !location.source.empty();
  if (is_mounted && (!added_.contains(location.path) || type_on_host(location.source) != 0))
    return location;
  const PackedFiles& files = added_.contains(location.path) ? added_ : *image_;
  const auto entry = files.find(location.path);
  if (entry == files.end()) return location;
  const PackedFile& file = entry->second;
  location.packed = &file;
  location.mode = file.mode;
  location.user = file.user;
  location.group = file.group;
  location.source = S_ISREG(file.mode) ? file.content : "";
  if (S_ISLNK(file.mode)) location.target = file.content;
  return location;
}

void RootFiles::list(const Location& directory, std::map<std::string, mode_t>& listing) const {
  if (directory.packed != nullptr) list_packed(*image_, directory.path, listing);
  list_packed(added_, directory.path, listing);
  for (const auto& [target, source] : mounts_) {
    if (directory_of(target) != directory.path || source.empty()) continue;
    if (const mode_t type = type_on_host(source))
      listing[target.substr(target.rfind('/') + 1)] = type;
  }
}

}  // namespace seedbed::guest
