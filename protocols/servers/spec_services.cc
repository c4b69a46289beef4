#include "protocols/servers/spec_services.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <set>
#include <string_view>

#include "protocols/servers/servers.pb.h"
#include "sim/core/join.h"
#include "sim/core/strings.h"
#include "sim/programs/disk/node_disk.h"
#include "sim/programs/plan/program_plan.h"
#include "sim/run/roles/composer_role.h"
#include "sim/run/scenario.pb.h"

namespace seedbed::servers {
namespace {

constexpr uint32_t kMaxMode = 07777;

const run::Role* role_named(const run::Scenario& data, std::string_view name) {
  for (const run::Role& role : data.role()) {
    if (role.name() == name) return &role;
  }
  return nullptr;
}

std::string complaint_about_host_name(const std::string& name) {
  return programs::is_host_name(ascii_lower(name))
             ? ""
             : fmt::format(
                   "'{}' is no host name: use up to 63 letters, digits, '_' and '-' between "
                   "two dots",
                   name);
}

// `taken` has the names in small letters that are in use. Containers may share theirs.
std::string complaint_about_names(const wire::Service& service, std::set<std::string>& taken) {
  for (const std::string& alias : service.alias()) {
    if (std::string complaint = complaint_about_host_name(alias); !complaint.empty())
      return complaint;
    if (!service.has_container() && !taken.insert(ascii_lower(alias)).second)
      return fmt::format("the host name '{}' is in use", ascii_lower(alias));
  }
  const std::string& hostname = service.container().hostname();
  return hostname.empty() ? "" : complaint_about_host_name(hostname);
}

// Only the run knows whether an image has a health check.
bool may_have_health_check(const run::Role& role, const wire::Options& options) {
  return !role.ready().empty() ||
         std::ranges::any_of(options.service(), [&](const wire::Service& service) {
           return service.role() == role.name() && programs::runs_in_image(service) &&
                  service.has_container() && !service.container().without_image_health_check();
         });
}

std::string complaint_about_dependency(const wire::Dependency& dependency, const Setup& setup) {
  const run::Role* const role = role_named(*setup.scenario, dependency.role());
  const auto condition = programs::condition_named(dependency.condition());
  if (role == nullptr || role->client())
    return fmt::format("it depends on '{}', which is no role of servers", dependency.role());
  if (!condition)
    return fmt::format("'{}' is none of started, ready and completed", dependency.condition());
  if (condition == programs::RolePlan::Condition::kReady &&
      !may_have_health_check(*role, setup.options_as<wire::Options>()))
    return fmt::format("it waits until {} is ready, which has no `ready` command", role->name());
  return "";
}

bool is_normal_path(const std::string& path) {
  return path == "/" || (path.starts_with('/') && !path.ends_with('/') &&
                         std::filesystem::path(path).lexically_normal().native() == path);
}

std::string complaint_about_mount(const wire::Mount& mount) {
  const auto type = programs::mount_type_named(mount.type());
  if (!type) return fmt::format("'{}' is none of bind, link, volume, tmpfs and text", mount.type());
  const std::string target = std::filesystem::path(mount.target()).lexically_normal();
  const bool needs_source = programs::MountPlan{.type = *type}.has_file_of_host();
  if ((needs_source && mount.source().empty()) || !target.starts_with('/'))
    return "a mount needs a source, and an absolute path as its target";
  if (mount.mode() > kMaxMode) return "the mode of a mount is at most 07777";
  return programs::may_lie_on_disk(target) ? "" : "nothing can be mounted at " + target;
}

std::string complaint_about_host_program(const wire::Service& service) {
  constexpr size_t kMaxDigitsOfGroup = 9;
  if (!service.entrypoint().empty() || !service.user().empty())
    return "entrypoint and user need an image";
  for (const std::string& group : service.group_add()) {
    if (group.empty() || group.size() > kMaxDigitsOfGroup ||
        group.find_first_not_of("0123456789") != std::string::npos)
      return "without an image, group_add takes numbers";
  }
  for (const wire::Copy& copy : service.host_build().copy()) {
    if (!is_normal_path(copy.target()) || copy.mode() > kMaxMode)
      return "a copy needs an absolute path as its target, and a mode of at most 07777";
  }
  return "";
}

// It reads no file.
std::string complaint_about_image(const wire::Service& service) {
  if (service.has_build() && !service.image().empty()) return "give either image or build";
  if (!service.working_dir().empty() && !service.working_dir().starts_with('/'))
    return "working_dir must be an absolute path";
  for (const wire::Mount& mount : service.mount()) {
    if (std::string complaint = complaint_about_mount(mount); !complaint.empty()) return complaint;
  }
  if (!programs::runs_in_image(service)) return complaint_about_host_program(service);
  return service.has_host_build() ? "host_build is for a role without an image" : "";
}

std::string complaint_about_service(const wire::Service& service, const Setup& setup,
                                    std::set<std::string>& host_names) {
  const run::Scenario& data = *setup.scenario;
  if (!service.database().empty()) return "only a scenario's own file can name a database";
  if (!service.schema().empty()) return "a schema needs a database";
  const run::Role* const role = role_named(data, service.role());
  if (role == nullptr || is_composer(data, *role)) return "there is no such role with a command";
  if (!programs::restart_named(service.restart()))
    return fmt::format("restart: '{}' is neither on-failure nor always", service.restart());
  if (role->client() && !service.restart().empty()) return "only servers restart";
  if (std::string complaint = complaint_about_names(service, host_names); !complaint.empty())
    return complaint;
  for (const wire::Dependency& dependency : service.depends_on()) {
    if (std::string complaint = complaint_about_dependency(dependency, setup); !complaint.empty())
      return complaint;
  }
  for (const wire::Mount& mount : service.shared_mount()) {
    if (mount.source().empty() || !mount.target().starts_with('/'))
      return "a shared_mount needs a source, and an absolute path as its target";
  }
  for (const wire::ResourceLimit& limit : service.container().ulimit()) {
    if (limit.resource() >= RLIM_NLIMITS ||
        static_cast<rlim_t>(limit.soft()) > static_cast<rlim_t>(limit.hard()))
      return "a ulimit needs a resource of Linux, and a soft limit of at most the hard one";
  }
  for (const std::string& path : service.host_socket()) {
    if (!path.starts_with('/')) return "a host_socket is an absolute path";
  }
  return complaint_about_image(service);
}

// The roles that are in a cycle of dependencies, or wait for one.
std::set<std::string> roles_that_never_start(const wire::Options& options) {
  std::set<std::string> waiting;
  for (const wire::Service& service : options.service()) waiting.insert(service.role());
  for (size_t before = 0; before != waiting.size();) {
    before = waiting.size();
    for (const wire::Service& service : options.service()) {
      if (std::none_of(service.depends_on().begin(), service.depends_on().end(),
                       [&](const wire::Dependency& one) { return waiting.contains(one.role()); }))
        waiting.erase(service.role());
    }
  }
  return waiting;
}

}  // namespace

std::optional<Objection> objection_to_services(const Setup& setup) {
  const auto& options = setup.options_as<wire::Options>();
  const auto objection = [](const wire::Service& service, std::string_view what) {
    return Objection{"options.service", fmt::format("service {}: {}", service.role(), what)};
  };
  std::set<std::string> host_names{"localhost"};
  for (const run::Role& role : setup.scenario->role()) host_names.insert(role.name());
  for (const NodeId node : setup.servers) host_names.insert(fmt::format("n{}", number(node)));
  for (const NodeId node : setup.clients) host_names.insert(fmt::format("c{}", number(node)));
  std::set<std::string> roles;
  for (const wire::Service& service : options.service()) {
    if (!roles.insert(service.role()).second) return objection(service, "it appears twice");
    const std::string complaint = complaint_about_service(service, setup, host_names);
    if (!complaint.empty()) return objection(service, complaint);
  }
  const std::set<std::string> stuck = roles_that_never_start(options);
  for (const wire::Service& service : options.service()) {
    if (stuck.contains(service.role()))
      return objection(service, "depends_on has a cycle among " + join_with(stuck, ", "));
  }
  return std::nullopt;
}

}  // namespace seedbed::servers
