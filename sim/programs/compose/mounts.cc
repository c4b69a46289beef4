#include "sim/programs/compose/mounts.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <map>
#include <utility>

#include "sim/core/strings.h"
#include "sim/os/process/quoted_word.h"
#include "sim/programs/compose/service_keys.h"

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

// YAML's forms of a number, among which 0440 and 0o440 are octal.
std::string number_in(const Tree& value) {
  std::string text = value.text();
  if (text.starts_with("0o")) text.erase(1, 1);
  if (text.empty() || text.find_first_not_of("0123456789") != std::string::npos)
    value.refuse(fmt::format("'{}' is no number", value.text()));
  return text;
}

// Of a size such as "4096", "64m" or "2gb". Nothing for any other form.
std::optional<uint64_t> bytes_in(const std::string& text) {
  uint32_t count = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), count);
  const std::string unit = ascii_lower(end);
  const size_t power = unit.empty() ? 0 : std::string_view("bkmg").find(unit.front());
  if (error != std::errc() || power == std::string_view::npos) return std::nullopt;
  return uint64_t{count} << (10 * power);
}

Tree& add_fields_of(RoleDraft& role, const Mount& mount, const std::string& type) {
  Tree& fields = role.options.entry("mount").append(Tree(Tree::Kind::kMapping, mount.place));
  if (type == "bind" || type == "link")
    fields.set("source", path_from(role.directory, mount.source));
  fields.set("target", mount.target);
  if (type != "bind") fields.set("type", type);
  if (mount.is_read_only) fields.set("read_only", "true");
  for (const char* const key : {"mode", "uid", "gid"}) {
    if ((type == "text" || type == "tmpfs") && !mount.options[key].is_null())
      fields.set(key, number_in(mount.options[key]));
  }
  return fields;
}

// A program that starts in a folder of the host can reach a source by two paths. A link keeps what
// it sees there the same.
bool needs_link(const RoleDraft& role, const Mount& mount) {
  if (role.runs_in_image || role.is_known_image || !role.options["working_dir"].is_null())
    return false;
  const bool starts_in_it = is_at_or_below(role.service.keys["working_dir"].text(), mount.target);
  const bool is_free = type_on_host(mount.target) == fs::file_type::not_found &&
                       !is_at_or_below(mount.target, kDiskFolder);
  return is_free && (!mount.is_read_only || starts_in_it);
}

void add_bind_mount(RoleDraft& role, const Mount& mount, Warnings& warnings) {
  const fs::file_type type = type_on_host(mount.source);
  const bool is_absent = type == fs::file_type::not_found;  // Docker then creates a folder
  const bool is_folder = is_absent || type == fs::file_type::directory;
  if (is_socket(mount))
    return warn_of_difference(mount.place, "the host's socket " + mount.source, warnings);
  if (is_absent && mount.key != "volumes")
    mount.place.refuse(fmt::format("{}: there is no file {}", mount.key, mount.source));
  if (mount.target == "/dev" || is_at_or_below(mount.target, "/sys") ||
      is_at_or_below(mount.target, "/proc"))
    return warn_of_difference(mount.place, "a mount at " + mount.target, warnings);
  const auto put_on_disk = [&](const std::string& folder) {
    role.add("data_path", without_placeholders(folder), mount.place);
  };
  if (is_folder && needs_link(role, mount)) {
    add_fields_of(role, mount, "link");
    if (mount.is_read_only)
      return warn_of_difference(mount.place, "refusing writes to a read-only volume", warnings);
    return put_on_disk(path_from(role.directory, mount.source));
  }
  Tree& fields = add_fields_of(role, mount, is_absent ? "volume" : "bind");
  if (mount.key == "secrets") fields.set("secret", "true");
  if (is_folder && !is_absent && !mount.is_read_only) put_on_disk(mount.target);
  if (std::error_code error; is_folder && !role.runs_in_image && mount.source != mount.target &&
                             mount.target != kDiskFolder && !fs::is_empty(mount.target, error) &&
                             !error)
    warn_of_difference(mount.place, "hiding the host's files in " + mount.target, warnings);
}

void add_volume(RoleDraft& role, const Mount& mount) {
  // A program of the host always has this folder.
  if (!role.runs_in_image && mount.target == kDiskFolder && !mount.is_shared && !mount.is_read_only)
    return;
  Tree& fields = add_fields_of(role, mount, "volume");
  if (mount.is_shared) fields.set("source", mount.source);
  if (mount.options["nocopy"].boolean(false)) fields.set("no_copy", "true");
  // What an image would have installed there, as in /app/node_modules, must come from the host.
  const std::optional<fs::path> bound = bound_path(role.service, mount.target);
  if (!role.runs_in_image && bound && type_on_host(*bound) == fs::file_type::directory)
    add_copy(role, *bound, mount.target);
}

void add_mount(RoleDraft& role, const Mount& mount, Warnings& warnings) {
  if (mount.type == "bind") {
    add_bind_mount(role, mount, warnings);
  } else if (mount.type == "volume") {
    add_volume(role, mount);
  } else if (mount.type == "tmpfs") {
    Tree& fields = add_fields_of(role, mount, mount.type);
    if (mount.options["exec"].boolean(false)) fields.set("exec", "true");
    if (const std::optional<uint64_t> size = bytes_in(mount.options["size"].text())) {
      fields.set("size", std::to_string(*size));
    } else if (!mount.options["size"].is_null()) {
      warn_of_difference(mount.place, "this size of a tmpfs", warnings);
    }
  } else if (mount.type == "text") {
    add_fields_of(role, mount, mount.type).set("content", mount.content);
  } else {
    mount.place.refuse(fmt::format("{}: the type '{}' cannot be simulated", mount.key, mount.type));
  }
}

// An item of the key `tmpfs`, such as "/run:mode=770,uid=33".
Mount tmpfs_in(const Tree& item) {
  const Words words = split_words(item.text(), ":,");
  if (words.empty()) item.refuse("tmpfs: name a folder");
  Mount mount{.key = "tmpfs",
              .type = "tmpfs",
              .target = words.front(),
              .is_read_only = std::ranges::count(words, "ro") > 0,
              .place = item.place,
              .options = {Tree::Kind::kMapping, item.place}};
  for (const std::string& word : words) {
    if (word == "exec" || word == "noexec")
      mount.options.set("exec", word == "exec" ? "true" : "false");
    const Words option = split(word, '=');
    if (option.size() == 2)
      mount.options.set(option[0], (option[0] == "mode" ? "0" : "") + option[1]);
  }
  return mount;
}

// Returns true if `service` has got further mounts.
bool inherit_volumes(Service& service, std::vector<Service>& all) {
  const size_t before = service.mounts.size();
  for (const std::string& item : service.keys["volumes_from"].texts()) {
    const auto other = std::ranges::find(all, item.substr(0, item.find(':')), &Service::name);
    if (other == all.end() || &*other == &service) continue;
    for (Mount& mount : other->mounts) {
      if (mount.key != "volumes" || mount.type == "tmpfs" || service.mounts.size() > kMaxMounts ||
          std::ranges::count(service.mounts, mount.target, &Mount::target) > 0)
        continue;
      if (mount.source.empty()) mount.source = other->name + ":" + mount.target;
      service.mounts.emplace_back(mount).is_read_only |= item.ends_with(":ro");
    }
  }
  return service.mounts.size() > before;
}

struct SourceUse {
  int64_t nodes = 0;
  bool is_written = false;
  const Mount* last = nullptr;
  const Service* last_service = nullptr;
};
using SourceUses = std::map<fs::path, SourceUse>;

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
      if (mount.type != "bind" || is_socket(mount)) continue;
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

Tree& add_copy(RoleDraft& role, const fs::path& source, const std::string& target) {
  Tree& fields = role.options.entry("host_build")
                     .entry("copy")
                     .append(Tree(Tree::Kind::kMapping, role.service.keys.place));
  fields.set("source", path_from(role.directory, source));
  fields.set("target", target);
  return fields;
}

void mark_shared_volumes(std::vector<Service>& services) {
  for (bool has_grown = true; std::exchange(has_grown, false);) {
    for (Service& service : services) has_grown |= inherit_volumes(service, services);
  }
  std::map<std::string, int64_t> uses;
  for (const Service& service : services) {
    for (const Mount& mount : service.mounts) {
      if (mount.type == "volume" && !mount.source.empty()) uses[mount.source] += service.replicas;
    }
  }
  for (Service& service : services) {
    for (Mount& mount : service.mounts) mount.is_shared = uses[mount.source] > 1;
  }
}

void add_mounts(RoleDraft& role, Warnings& warnings) {
  std::vector<Mount> mounts = role.service.mounts;
  for (const Tree& item : role.service.keys["tmpfs"].as_list()) mounts.push_back(tmpfs_in(item));
  // For Docker, the size 0 means the usual one.
  if (const Tree& size = role.service.keys["shm_size"]; !size.is_null() && size.text() != "0")
    mounts.insert(mounts.begin(), tmpfs_in({"/dev/shm:size=" + size.text(), size.place}));
  if (mounts.size() > kMaxMounts)
    role.service.keys.refuse(fmt::format("a service may have at most {} mounts", kMaxMounts));
  std::ranges::stable_sort(mounts, {}, &Mount::target);
  for (const Mount& mount : mounts) add_mount(role, mount, warnings);
  const Tree& read_only = role.service.keys["read_only"];
  if (!read_only.boolean(false)) return;
  // A database of the host writes to other places than that of its image.
  if (role.is_stand_in) return warn_of_difference(read_only.place, read_only.key, warnings);
  role.options.set("read_only", "true");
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
      const fs::path name = fs::path(".") / path_from(folder, outer);
      Tree& fields = own.entry("shared_mount").append(Tree(Tree::Kind::kMapping, mount.place));
      fields.set("source", name.string() + mount.source.substr(outer.native().size()));
      fields.set("target", mount.target);
    }
  }
}

}  // namespace seedbed::compose_file
