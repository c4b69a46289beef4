#include "sim/os/supervisor/root/copied_files.h"

#include <sys/stat.h>

#include <utility>

#include "sim/os/supervisor/file_tree.h"
#include "sim/os/supervisor/root/host_entries.h"

namespace seedbed::guest {
namespace {

std::string source_in_copy(const CopiedFiles::Copy& copy, const std::string& path) {
  if (path == copy.target) return copy.source;
  return path_in(copy.source, path.substr(path_in(copy.target, "").size()));
}

}  // namespace

CopiedFiles::CopiedFiles(std::vector<Copy> copies, IgnoreRules ignored,
                         std::shared_ptr<const ClosedEnvironment> closed)
    : copies_(std::move(copies)), ignored_(std::move(ignored)), closed_(std::move(closed)) {}

Location CopiedFiles::find_in(const Copy& copy, const std::string& path) const {
  if (!is_within(path, copy.target)) return {.path = path};
  const std::string source = source_in_copy(copy, path);
  Location file = shown_at(path, source, closed_.get());
  const bool is_left_out = copy.has_build_results
                               ? directory_of(path) == copy.target && (file.mode & S_IXUSR) == 0
                               : ignored_.ignores(source, S_ISDIR(file.mode));
  if (is_left_out) return {.path = path};
  if (copy.permissions && S_ISREG(file.mode)) file.mode = S_IFREG | *copy.permissions;
  return file;
}

Location CopiedFiles::find(const std::string& path) const {
  for (auto copy = copies_.rbegin(); copy != copies_.rend(); ++copy) {
    if (Location file = find_in(*copy, path); file.exists()) return file;
  }
  return {.path = path};
}

void CopiedFiles::list(const std::string& directory, std::map<std::string, mode_t>& listing) const {
  const std::string prefix = path_in(directory, "");
  for (const Copy& copy : copies_) {
    std::map<std::string, mode_t> candidates;
    if (is_within(directory, copy.target)) {
      list_source(source_in_copy(copy, directory), closed_.get(), candidates);
    } else if (copy.target.starts_with(prefix)) {
      const std::string rest = copy.target.substr(prefix.size());
      const size_t slash = rest.find('/');
      (slash == std::string::npos ? candidates : listing).emplace(rest.substr(0, slash), S_IFDIR);
    }
    for (const auto& [name, type] : candidates) {
      if (const mode_t mode = find_in(copy, prefix + name).mode) listing[name] = mode & S_IFMT;
    }
  }
}

}  // namespace seedbed::guest
