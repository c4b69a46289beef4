#include "sim/os/image/overlay.h"

#include <fmt/format.h>

#include <climits>

#include "sim/core/check.h"
#include "sim/os/supervisor/file_tree.h"

namespace seedbed::container {
namespace {

using guest::PackedFile;
using guest::PackedFiles;

constexpr std::string_view kWhiteout = ".wh.";
constexpr std::string_view kOpaqueFolder = ".wh..wh..opq";

[[noreturn]] void refuse_entry(const std::string& path, std::string_view what) {
  throw ConfigError(fmt::format("the entry {:?} {}", path, what));
}

std::string_view last_name(std::string_view path) { return path.substr(path.rfind('/') + 1); }

// Follows the symbolic links of `written` but the last.
std::string place_of(const std::string& written, const PackedFiles& files) {
  std::string path = "/" + written + "/";
  if (path.find("/../") != std::string::npos) refuse_entry(written, "has '..' in its path");
  while (path.ends_with('/') || path.ends_with("/.")) path.pop_back();
  if (path.empty()) return "/";
  const std::optional<std::string> folder = canonical_in(files, guest::directory_of(path));
  if (!folder || folder->size() >= PATH_MAX) refuse_entry(written, "lies below too many links");
  return guest::path_in(*folder, std::string(last_name(path)));
}

void remove_below(const std::string& folder, PackedFiles& files) {
  const std::string prefix = guest::path_in(folder, "");
  auto entry = files.upper_bound(prefix);
  while (entry != files.end() && entry->first.starts_with(prefix)) entry = files.erase(entry);
}

void apply_whiteout(const std::string& path, PackedFiles& files) {
  const std::string folder = guest::directory_of(path);
  if (last_name(path) == kOpaqueFolder) return remove_below(folder, files);
  const std::string name(last_name(path).substr(kWhiteout.size()));
  if (name.empty()) refuse_entry(path, "is a whiteout of nothing");
  remove_below(guest::path_in(folder, name), files);
  files.erase(guest::path_in(folder, name));
}

PackedFile linked_file(const LayerEntry& link, const PackedFiles& files) {
  const auto found = files.find(place_of(link.file.content, files));
  if (found == files.end() || S_ISDIR(found->second.mode))
    refuse_entry(link.path, "is a hard link to no file of the image");
  return found->second;
}

void add_entry(const LayerEntry& entry, PackedFiles& files, Allowance& allowance) {
  const std::string path = place_of(entry.path, files);
  const PackedFile file = entry.file.mode == 0 ? linked_file(entry, files) : entry.file;
  if (S_ISCHR(file.mode) || S_ISBLK(file.mode)) return;
  if (path == "/" && !S_ISDIR(file.mode)) refuse_entry(entry.path, "replaces the root");
  if (S_ISLNK(file.mode) && file.content.empty()) refuse_entry(entry.path, "is an empty link");
  std::string folder = guest::directory_of(path);
  for (; files.try_emplace(folder).second; folder = guest::directory_of(folder))
    allowance.take_entry(folder.size());
  if (!S_ISDIR(files[folder].mode)) refuse_entry(entry.path, "lies below a file");
  if (path.size() > entry.path.size() + 1) allowance.take_entry(path.size());  // through a link
  if (!S_ISDIR(file.mode)) remove_below(path, files);
  files[path] = file;
}

}  // namespace

void apply_layer(const std::vector<LayerEntry>& layer, PackedFiles& files, Allowance& allowance) {
  // A folder replaces a link of a lower layer, so that no whiteout in it follows that link.
  for (const LayerEntry& entry : layer) {
    if (!S_ISDIR(entry.file.mode)) continue;
    const auto lower = files.find(place_of(entry.path, files));
    if (lower != files.end() && S_ISLNK(lower->second.mode)) lower->second = entry.file;
  }
  // Whiteouts apply only to the layers below, wherever they stand.
  for (const LayerEntry& entry : layer) {
    if (last_name(entry.path).starts_with(kWhiteout))
      apply_whiteout(place_of(entry.path, files), files);
  }
  for (const LayerEntry& entry : layer) {
    if (!last_name(entry.path).starts_with(kWhiteout)) add_entry(entry, files, allowance);
  }
}

}  // namespace seedbed::container
