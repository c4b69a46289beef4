#include "sim/compose/mounts.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "sim/child/quoted_word.h"
#include "sim/compose/service_keys.h"

namespace seedbed::compose_file {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view kDiskFolder = "/data";
constexpr size_t kMaxMounts = 200;

fs::file_type type_on_host(const fs::path& path) {
  std::error_code ignored;
  return fs::status(path, ignored).type();
}

bool is_socket(const Mount& mount) {
  return mount.type == "bind" &&
         (mount.source.ends_with(".sock") || type_on_host(mount.source) == fs::file_type::socket);
}

void add_setup(RoleDraft& role, const Words& words, const Place& place) {
  role.add("setup", command_line(words), place);
}

// Makes `folder` exist, and puts it on the disk.
void add_disk_folder(RoleDraft& role, const std::string& folder, const Place& place) {
  if (folder != kDiskFolder) role.add("data_path", without_placeholders(folder), place);
}

void add_mount_of_image(RoleDraft& role, const Mount& mount, fs::file_type type) {
  const bool is_folder = type == fs::file_type::directory;
  const bool is_absent = type == fs::file_type::not_found;
  if (is_absent || (is_folder && !mount.is_read_only))
    add_disk_folder(role, mount.target, mount.place);
  std::error_code ignored;
  if (is_absent ||
      (mount.target == kDiskFolder && is_folder && fs::is_empty(mount.source, ignored)))
    return;
  Tree& fields = role.mounts_of_image->append(Tree(Tree::Kind::kMapping, mount.place));
  fields.set("source", path_from(role.directory, mount.source));
  fields.set("target", mount.target);
}

void add_bind_mount(RoleDraft& role, const Mount& mount, Warnings& warnings) {
  const fs::file_type type = type_on_host(mount.source);
  const bool is_absent = type == fs::file_type::not_found;
  if (is_socket(mount))
    return warn_of_difference(mount.place, "the host's socket " + mount.source, warnings);
  if (is_absent && mount.key != "volumes")
    mount.place.refuse(fmt::format("{}: there is no file {}", mount.key, mount.source));
  if (role.mounts_of_image) return add_mount_of_image(role, mount, type);
  const std::string source = path_from(role.directory, mount.source);
  // A link cannot replace a folder, so such a target gets copies.
  const bool has_folder = !bound_path(role.service, fs::path(mount.target).parent_path()) &&
                          type_on_host(mount.target) == fs::file_type::directory;
  if (mount.source != mount.target && (has_folder || mount.target == kDiskFolder)) {
    if (!mount.is_read_only) add_disk_folder(role, mount.target, mount.place);
    if (!is_absent) add_setup(role, {"cp", "-RT", "--", source, mount.target}, mount.place);
    if (std::error_code ignored;
        mount.target != kDiskFolder && !fs::is_empty(mount.target, ignored))
      warn_of_difference(mount.place, "hiding the host's files in " + mount.target, warnings);
    return;
  }
  // Docker creates a folder that the host lacks.
  if (is_absent || (type == fs::file_type::directory && !mount.is_read_only))
    add_disk_folder(role, source, mount.place);
  const fs::path parent = fs::path(mount.target).parent_path();
  const fs::path place_of_link =
      bound_path(role.service, parent).value_or(parent) / fs::path(mount.target).filename();
  if (place_of_link == mount.source) return;
  add_setup(role, {"mkdir", "-p", parent.string()}, mount.place);
  add_setup(role, {"ln", "-sfrT", "--", source, mount.target}, mount.place);
}

void add_temporary_folder(RoleDraft& role, const std::string& folder, const Place& place,
                          Warnings& warnings) {
  if (role.mounts_of_image) {
    add_disk_folder(role, folder, place);  // the image may have no mkdir
  } else {
    add_setup(role, {"mkdir", "-p", "--", folder}, place);
  }
  warn_of_difference(place, "emptying a tmpfs at each start", warnings);
}

void add_mount(RoleDraft& role, const Mount& mount, Warnings& warnings) {
  if (mount.type == "bind") {
    add_bind_mount(role, mount, warnings);
  } else if (mount.type == "volume") {
    const std::optional<fs::path> bound =
        role.mounts_of_image ? std::nullopt : bound_path(role.service, mount.target);
    add_disk_folder(role, bound ? path_from(role.directory, *bound) : mount.target, mount.place);
  } else if (mount.type == "tmpfs") {
    add_temporary_folder(role, mount.target, mount.place, warnings);
  } else if (mount.type == "text") {
    add_setup(role,
              {"sh", "-c", R"(mkdir -p "${1%/*}/" && printf %s "$2" >"$1")", "sh", mount.target,
               mount.content},
              mount.place);
  } else {
    mount.place.refuse(fmt::format("{}: the type '{}' cannot be simulated", mount.key, mount.type));
  }
}

struct SourceUse {
  int64_t nodes = 0;
  bool is_written = false;
  const Mount* last = nullptr;
  const Service* last_service = nullptr;
};
using SourceUses = std::map<fs::path, SourceUse>;  // only the source of a bind mount is absolute

// The shortest key of `uses` at or above `source`; empty if there is none.
fs::path outermost_source(const SourceUses& uses, const fs::path& source) {
  fs::path outer;
  for (const fs::path& name : source) {
    if (uses.contains(outer /= name)) return outer;
  }
  return {};
}

// A source below another one counts as a use of that one.
SourceUses uses_of_sources(const std::vector<Service>& services) {
  SourceUses uses;
  std::vector<std::pair<const Service*, const Mount*>> mounts;
  for (const Service& service : services) {
    for (const Mount& mount : service.mounts) {
      if (mount.source.empty() || is_socket(mount)) continue;
      uses.try_emplace(mount.source);
      mounts.emplace_back(&service, &mount);
    }
  }
  for (const auto& [service, mount] : mounts) {
    SourceUse& use = uses[outermost_source(uses, mount->source)];
    if (std::exchange(use.last_service, service) != service) use.nodes += service->replicas;
    use.is_written |= !mount->is_read_only;
    use.last = mount;
  }
  return uses;
}

}  // namespace

bool is_at_or_below(const fs::path& path, const fs::path& folder) {
  return std::ranges::mismatch(folder, path).in1 == folder.end();
}

std::optional<fs::path> bound_path(const Service& service, const fs::path& path) {
  const Mount* innermost = nullptr;
  for (const Mount& mount : service.mounts) {
    if (mount.type == "bind" && is_at_or_below(path, mount.target) &&
        (innermost == nullptr || mount.target.size() > innermost->target.size()))
      innermost = &mount;
  }
  if (innermost == nullptr) return std::nullopt;
  if (path == innermost->target) return innermost->source;
  return innermost->source / path.lexically_relative(innermost->target);
}

void add_mounts(RoleDraft& role, Warnings& warnings) {
  std::vector<Mount> mounts = role.service.mounts;
  if (mounts.size() > kMaxMounts)
    role.service.keys.refuse(fmt::format("a service may have at most {} mounts", kMaxMounts));
  std::ranges::sort(mounts, {}, &Mount::target);  // a folder comes before those below it
  for (const Mount& mount : mounts) add_mount(role, mount, warnings);
  for (const Tree& folder : role.service.keys["tmpfs"].as_list())
    add_temporary_folder(role, folder.text().substr(0, folder.text().find(':')), folder.place,
                         warnings);
  const auto read_only = std::ranges::find_if(
      mounts, [](const Mount& mount) { return mount.is_read_only && mount.key == "volumes"; });
  if (read_only != mounts.end() && !role.is_known_image)
    warn_of_difference(read_only->place, "refusing writes to a read-only volume", warnings);
}

void add_shared_mounts(const std::vector<Service>& services, const fs::path& folder, Tree& options,
                       Warnings& warnings) {
  SourceUses uses = uses_of_sources(services);
  std::erase_if(uses,
                [](const auto& one) { return one.second.nodes < 2 || !one.second.is_written; });
  for (const auto& [source, use] : uses) {
    warn_of_difference(use.last->place, "sharing writes to " + use.last->target + " among nodes",
                       warnings);
  }
  for (size_t i = 0; i < services.size(); ++i) {
    Tree& own = options.children()[i];
    for (const Mount& mount : services[i].mounts) {
      if (is_socket(mount)) own.entry("host_socket").append({mount.target, mount.place});
      const fs::path outer = outermost_source(uses, mount.source);
      if (outer.empty() || is_socket(mount)) continue;
      const fs::path name = outer.is_absolute() ? fs::path(".") / path_from(folder, outer) : outer;
      Tree& fields = own.entry("shared_mount").append(Tree(Tree::Kind::kMapping, mount.place));
      fields.set("source", name.string() + mount.source.substr(outer.native().size()));
      fields.set("target", mount.target);
    }
  }
}

}  // namespace seedbed::compose_file
