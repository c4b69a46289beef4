#include "sim/programs/compose/service_role.h"

#include <fmt/format.h>
#include <grp.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "sim/core/hash.h"
#include "sim/core/strings.h"
#include "sim/os/process/quoted_word.h"
#include "sim/programs/compose/containers/container_options.h"
#include "sim/programs/compose/containers/host_build.h"
#include "sim/programs/compose/known_images.h"
#include "sim/programs/compose/merge.h"
#include "sim/programs/compose/mounts.h"
#include "sim/programs/compose/service_image.h"
#include "sim/programs/compose/service_keys.h"
#include "sim/programs/compose/stop_options.h"
#include "sim/programs/plan/program_plan.h"

namespace seedbed::compose_file {
namespace {

bool is_decimal(std::string_view text) {
  return !text.empty() && text.find_first_not_of("0123456789") == std::string_view::npos;
}

std::filesystem::path directory_of(const Service& service, const std::filesystem::path& project) {
  if (const Tree& own = service.keys["x-seedbed"]["directory"]; !own.is_null())
    return project / own.text();
  if (const auto bound = bound_path(service, service.keys["working_dir"].text())) return *bound;
  if (service.build_context.empty()) return project;
  if (!service.build_context.starts_with('/'))
    service.keys["build"].refuse(
        "the context is no folder: name one in `x-seedbed: {directory: }`");
  return service.build_context;
}

std::string ready_command(const Words& test) {
  if (test.front() == "CMD") return command_line({test.begin() + 1, test.end()});
  return command_line({"sh", "-c", test[1]});
}

Tree role_fields(RoleDraft& role, const RoleContext& context) {
  const Service& service = role.service;
  const Tree& keys = service.keys;
  const auto place_of = [&](const char* key) {
    return (keys[key].is_null() ? keys : keys[key]).place;
  };
  Tree fields(Tree::Kind::kMapping, keys.place);
  fields.set("name", service.role);
  if (service.replicas != 1) fields.set("count", std::to_string(service.replicas));
  if (!role.command.empty())
    fields.set("command", Tree(command_line(role.command), place_of("command")));
  if (const std::string way = path_from(context.scenario, role.directory); way != ".")
    fields.set("directory", way);
  if (!service.health_test.empty())
    fields.set("ready", Tree(ready_command(service.health_test), place_of("healthcheck")));
  for (const auto& [name, value] : service.environment) {
    fields.entry("env").append(
        Tree(without_placeholders(fmt::format("{}={}", name, value)), place_of("environment")));
  }
  merge(fields, std::move(role.fields));
  Tree own = keys["x-seedbed"];
  own.erase_if([](const Tree& entry) {
    return entry.key == "directory" || entry.key == "ignore" || entry.key == "image";
  });
  if (!own["name"].is_null()) own["name"].refuse("a role has the name of its service");
  own.tag = Tree::Tag::kNone;
  merge(fields, std::move(own));
  return fields;
}

void add_restart_policy(const Service& service, Tree& options) {
  const std::vector<std::string> parts = split(service.restart, ':');
  if (parts.empty() || service.restart == "no" || service.restart == "false") return;
  if (service.restart == "always" || service.restart == "unless-stopped") {
    options.set("restart", "always");
  } else if (parts[0] == "on-failure" && (parts.size() == 1 || is_decimal(parts[1]))) {
    options.set("restart", "on-failure");
    if (parts.size() > 1) options.set("max_restarts", parts[1]);
  } else {
    const Tree& restart = service.keys["restart"];
    (restart.is_null() ? service.keys["deploy"] : restart)
        .refuse(fmt::format("'{}' is no restart policy", service.restart));
  }
}

Tree dependency_fields(const Dependency& dependency) {
  Tree fields(Tree::Kind::kMapping, dependency.place);
  fields.set("role", dependency.role);
  if (dependency.condition == "service_healthy") {
    fields.set("condition", "ready");
  } else if (dependency.condition == "service_completed_successfully") {
    fields.set("condition", "completed");
  } else if (dependency.condition != "service_started") {
    dependency.place.refuse(
        fmt::format("depends_on: '{}' is none of service_started, service_healthy and "
                    "service_completed_successfully",
                    dependency.condition));
  }
  return fields;
}

Tree service_options(const Service& service) {
  const std::string role = service.role;
  Tree options(Tree::Kind::kMapping, service.keys.place);
  options.set("role", role);
  for (const Dependency& dependency : service.depends_on)
    options.entry("depends_on").append(dependency_fields(dependency));
  // Resolvers ignore the case.
  std::set<std::string> aliases{ascii_lower(service.name)};
  for (const std::string& alias : service.aliases) aliases.insert(ascii_lower(alias));
  aliases.erase(role);
  for (const std::string& alias : aliases) options.entry("alias").append({alias, options.place});
  if (!service.keys["x-seedbed"]["client"].boolean(false)) add_restart_policy(service, options);
  return options;
}

// A node has the host's names of users, and not the image's.
void add_user(const RoleDraft& role, Tree& options, Warnings& warnings) {
  const Tree& user = role.service.keys["user"];
  std::vector<std::string> ids = split(user.text(), ':');
  std::ranges::replace(ids, std::string("root"), std::string("0"));
  if (ids.empty() || role.is_known_image) return;
  if (ids.size() > 2 || !std::ranges::all_of(ids, is_decimal))
    return warn_of_difference(user.place, "a user with a name", warnings);
  Tree& fields = options.entry("user").append(Tree(Tree::Kind::kMapping, user.place));
  fields.set("role", role.service.role);
  fields.set("id", ids.front());
  if (ids.size() == 2) fields.set("group", ids.back());
}

void add_groups(RoleDraft& role, Warnings& warnings) {
  for (const Tree& group : role.service.keys["group_add"].as_list()) {
    const struct group* const of_host = getgrnam(group.text().c_str());
    if (is_decimal(group.text()) || of_host != nullptr) {
      role.options.entry("group_add")
          .append(
              {of_host == nullptr ? group.text() : std::to_string(of_host->gr_gid), group.place});
    } else {
      warn_of_difference(group.place, "the group " + group.text(), warnings);
    }
  }
}

// The image is better than the command of its Dockerfile on the host, if it can be built.
bool needs_image(const RoleDraft& role, const RoleContext& context) {
  if (role.command.empty() || role.command.front().starts_with('-')) return true;
  const bool has_own_command =
      role.is_known_image || role.service.entrypoint || role.service.command;
  return (role.lacks_program || !has_own_command) && could_use_image(role.service) &&
         context.has_engine && context.has_engine();
}

// `image` is a path from the project's folder, "docker://NAME", or empty for the service's own.
void add_role_in_image(const Service& service, std::string image, const RoleContext& context,
                       Tree& scenario, Warnings& warnings) {
  if (const Tree& own = service.keys["x-seedbed"]["directory"]; !own.is_null())
    own.refuse("a service that runs in its image starts in its working_dir");
  if (!image.empty() && !image.starts_with("docker://"))
    image = path_from(context.scenario, context.project / image);
  RoleDraft role{.service = service, .directory = context.scenario};
  Tree options = service_options(service);
  merge(options, run_in_image(role, image, warnings));
  merge(options, role.options);
  add_stop_options(role, options);
  options.set("container", container_options(role, context.whole, warnings));
  scenario.entry("role").append(role_fields(role, context));
  scenario.entry("options").entry("service").append(std::move(options));
}

// Returns the start period. Adds and returns nothing if the service needs its image.
std::optional<int64_t> add_role_of_host(const Service& service, const RoleContext& context,
                                        Tree& scenario, Warnings& warnings) {
  const size_t earlier_warnings = warnings.size();
  RoleDraft role{.service = service, .directory = directory_of(service, context.project)};
  if (std::error_code ignored; !is_directory(role.directory, ignored))
    service.keys.refuse(fmt::format("there is no folder {}", role.directory.string()));
  role.command = service.entrypoint.value_or(Words());
  for (const std::string& word : service.command.value_or(Words())) role.command.push_back(word);
  apply_dockerfile(role);
  if (service.keys["x-seedbed"]["command"].is_null()) {
    stand_in_for_known_image(role, warnings);
    if (needs_image(role, context)) {
      warnings.resize(earlier_warnings);  // they are about a program of the host
      return std::nullopt;
    }
  }
  if (const Tree& folder = service.keys["working_dir"];
      !folder.is_null() && role.options["working_dir"].is_null() &&
      !bound_path(service, folder.text()) && service.keys["x-seedbed"]["directory"].is_null())
    warn_of_difference(folder.place, "a working_dir outside of a bind mount", warnings);
  add_mounts(role, warnings);
  add_groups(role, warnings);
  scenario.entry("role").append(role_fields(role, context));
  Tree& options = scenario.entry("options");
  Tree& own = options.entry("service").append(service_options(service));
  merge(own, role.options);
  own.set("stands_in_for", service.image.empty() ? programs::kImageOfBuild : service.image);
  add_stop_options(role, own);
  own.set("container", container_options(role, context.whole, warnings));
  if (!role.ignored_build_steps.empty())
    own.entry("not_simulated").append({role.ignored_build_steps, own.place});
  add_user(role, options, warnings);
  const int64_t start_period = start_period_ms(role.service);
  if (role.data_image.empty()) return start_period;
  Tree& image =
      options.entry("data").entry("image").append(Tree(Tree::Kind::kMapping, service.keys.place));
  image.set("role", service.role);
  image.set("command", role.data_image);
  return start_period;
}

}  // namespace

std::string role_name(const std::string& service) {
  constexpr size_t kMaxRoleName = 32;
  std::string name = ascii_lower(service);
  std::ranges::replace(name, '.', '_');
  const bool is_name_of_node = name.find_first_of("nc") == 0 && is_decimal(name.substr(1));
  if (name.empty() || name.front() < 'a' || is_name_of_node) name.insert(0, "s");
  return name.substr(0, kMaxRoleName);
}

void name_roles(std::vector<Service>& services) {
  std::map<std::string, int> holders;
  for (const Service& service : services) ++holders[role_name(service.name)];
  const auto unique_name = [&](const std::string& service) {
    constexpr size_t kKeptLetters = 25;
    const std::string name = role_name(service);
    if (holders[name] == 1) return name;
    return fmt::format("{}-{:06x}", name.substr(0, kKeptLetters), hash_bytes(service) & 0xffffff);
  };
  for (Service& service : services) {
    service.role = unique_name(service.name);
    for (Dependency& dependency : service.depends_on)
      dependency.role = unique_name(dependency.service);
  }
}

int64_t add_role(const Service& service, const RoleContext& context, Tree& scenario,
                 Warnings& warnings) {
  Warnings own;
  check_service_keys(service.keys, own);
  const Tree& extension = service.keys["x-seedbed"];
  const bool wants_image = !extension["image"].text().empty() ||
                           (context.prefers_images && extension["command"].is_null());
  const std::optional<int64_t> start_period_on_host =
      wants_image ? std::nullopt : add_role_of_host(service, context, scenario, own);
  if (!start_period_on_host)
    add_role_in_image(service, extension["image"].text(), context, scenario, own);
  Tree& options = scenario.entry("options").entry("service").children().back();
  for (const Warning& warning : own)
    options.entry("not_simulated").append({warning.difference, options.place});
  warnings.insert(warnings.end(), own.begin(), own.end());
  return start_period_on_host.value_or(start_period_ms(service));
}

}  // namespace seedbed::compose_file
