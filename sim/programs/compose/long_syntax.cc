#include "sim/programs/compose/long_syntax.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <utility>

#include "sim/programs/compose/plain_value.h"

namespace seedbed::compose_file {
namespace {

std::filesystem::path normal_path(const std::filesystem::path& path) {
  const std::filesystem::path normal = path.lexically_normal();
  return normal.has_filename() ? normal : normal.parent_path();
}

// Replaces the entry `key` of `service` by what `add` makes of its items, and keeps its tag.
void rebuild(Tree& service, const std::string& key, Tree::Kind kind,
             const std::function<void(Tree& rebuilt, Tree item)>& add) {
  const Tree& old = service[key];
  if (old.is_null() || old.tag == Tree::Tag::kReset) return;
  Tree rebuilt(kind, old.place);
  rebuilt.tag = old.tag;
  for (Tree& item : old.as_list()) add(rebuilt, std::move(item));
  service.set(key, std::move(rebuilt));
}

void expand_variables(Tree& owner, const std::string& key) {
  if (!owner[key].is_mapping()) {
    rebuild(owner, key, Tree::Kind::kMapping, [](Tree& variables, const Tree& item) {
      const size_t equals = item.text().find('=');
      variables.set(item.text().substr(0, equals),
                    equals == std::string::npos ? Tree(Tree::Kind::kNull, item.place)
                                                : Tree(item.text().substr(equals + 1), item.place));
    });
    return;
  }
  for (Tree& variable : owner.entry(key).children()) {
    if (variable.is_plain) variable.set_text(reprinted(variable.text()));
  }
}

void expand_lists_of_names(Tree& service) {
  if (!service["depends_on"].is_mapping()) {
    rebuild(service, "depends_on", Tree::Kind::kMapping, [](Tree& services, const Tree& item) {
      Tree& dependency = services.set(item.text(), Tree(Tree::Kind::kMapping, item.place));
      dependency.set("condition", "service_started");
      dependency.set("required", "true");
    });
  }
  if (!service["networks"].is_mapping()) {
    rebuild(service, "networks", Tree::Kind::kMapping, [](Tree& networks, const Tree& item) {
      networks.set(item.text(), Tree(Tree::Kind::kNull, item.place));
    });
  }
}

// "SOURCE:TARGET:MODE", or only a target.
Tree long_volume(const Tree& item) {
  const std::vector<std::string> parts = split(item.text(), ':');
  if (parts.empty() || parts.size() > 3 || std::ranges::count(parts, "") > 0)
    item.refuse(fmt::format("volumes: expected SOURCE:TARGET, and found '{}'", item.text()));
  Tree volume(Tree::Kind::kMapping, item.place);
  const bool is_path = parts.size() > 1 && parts[0].find_first_of("./~") == 0;
  volume.set("type", is_path ? "bind" : "volume");
  if (parts.size() > 1) volume.set("source", parts[0]);
  volume.set("target", parts[parts.size() > 1 ? 1 : 0]);
  for (const std::string& mode : split(parts.size() == 3 ? parts[2] : "", ',')) {
    if (mode == "ro" || mode == "rw") volume.set("read_only", mode == "ro" ? "true" : "false");
  }
  return volume;
}

void add_by_target(Tree& mounts, Tree mount, const std::filesystem::path& target) {
  if (!target.is_absolute())
    mount.refuse(fmt::format("volumes: the target '{}' is no absolute path", target.string()));
  mount.tag = Tree::Tag::kOverride;
  mounts.set(normal_path(target).string(), std::move(mount));
}

void expand_mounts(Tree& service, const PathBase& base) {
  rebuild(service, "volumes", Tree::Kind::kMapping, [&](Tree& volumes, Tree item) {
    if (!item.is_mapping()) item = long_volume(item);
    if (item["type"].text() == "bind")
      item.set("source", base.resolve(item["source"].text()).string());
    const std::string target = item["target"].text();
    add_by_target(volumes, std::move(item), target);
  });
  for (const std::string key : {"secrets", "configs"}) {
    const std::filesystem::path folder = key == "secrets" ? "/run/secrets" : "/";
    rebuild(service, key, Tree::Kind::kMapping, [&](Tree& files, const Tree& item) {
      Tree file = item.is_mapping() ? item : Tree(Tree::Kind::kMapping, item.place);
      if (!item.is_mapping()) file.set("source", item.text());
      const std::string name = file[file["target"].is_null() ? "source" : "target"].text();
      add_by_target(files, std::move(file), folder / name);
    });
  }
}

void expand_paths(Tree& service, const PathBase& base) {
  rebuild(service, "env_file", Tree::Kind::kList, [&](Tree& files, const Tree& item) {
    Tree& file = files.append(item.is_mapping() ? item : Tree(Tree::Kind::kMapping, item.place));
    file.set("path", base.resolve((item.is_mapping() ? item["path"] : item).text()).string());
  });
  if (service["build"].is_scalar()) {
    rebuild(service, "build", Tree::Kind::kMapping,
            [](Tree& build, const Tree& context) { build.set("context", context); });
  }
  if (!service["build"].is_mapping()) return;
  expand_variables(service.entry("build"), "args");
  const std::string context = service["build"]["context"].text();
  const bool is_remote = context.find("://") != std::string::npos || context.starts_with("git@") ||
                         context.starts_with("github.com/");
  if (!context.empty() && !is_remote)
    service.entry("build").set("context", base.resolve(context).string());
}

// A later command replaces an earlier one, although both may be lists.
void mark_as_replacing(Tree* command) {
  if (command != nullptr && command->tag == Tree::Tag::kNone) command->tag = Tree::Tag::kOverride;
}

}  // namespace

std::filesystem::path PathBase::resolve(const std::string& path) const {
  const bool is_in_home = path == "~" || path.starts_with("~/");
  return normal_path(is_in_home ? home / ("." + path.substr(1)) : folder / path);
}

void expand_short_syntax(Tree& document, const PathBase& base) {
  for (const char* const kind : {"secrets", "configs"}) {
    if (document[kind].entries().empty()) continue;
    for (Tree& declared : document.entry(kind).children()) {
      if (!declared["file"].is_null())
        declared.set("file", base.resolve(declared["file"].text()).string());
    }
  }
  if (document["services"].entries().empty()) return;
  for (Tree& service : document.entry("services").children()) {
    expand_variables(service, "environment");
    expand_lists_of_names(service);
    expand_mounts(service, base);
    expand_paths(service, base);
    mark_as_replacing(service.find("command"));
    mark_as_replacing(service.find("entrypoint"));
    if (Tree* const check = service.find("healthcheck")) mark_as_replacing(check->find("test"));
  }
}

}  // namespace seedbed::compose_file
