#include "protocols/servers/spec_services.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <set>
#include <string_view>

#include "protocols/servers/servers.pb.h"
#include "sim/core/join.h"
#include "sim/core/text/strings.h"
#include "sim/guest/data/storage.h"
#include "sim/guest/file_tree.h"
#include "sim/programs/disk/node_disk.h"
#include "sim/programs/plan/program_plan.h"
#include "sim/run/plan/composer_role.h"
#include "sim/run/scenario.pb.h"

namespace seedbed::servers {
namespace {

const run::Role* role_named(const run::Scenario& data, std::string_view name) {
  for (const run::Role& role : data.role()) {
    if (role.name() == name) return &role;
  }
  return nullptr;
}

// `taken` has the names in small letters that are in use, and gets this one.
std::string complaint_about_alias(std::string alias, std::set<std::string>& taken) {
  constexpr size_t kMaxHostName = 63;
  alias = ascii_lower(alias);
  if (alias.empty() || alias.size() > kMaxHostName ||
      alias.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_-.") != std::string::npos)
    return fmt::format("'{}' is no host name: use up to 63 letters, digits, '_', '-' and '.'",
                       alias);
  return taken.insert(alias).second ? "" : fmt::format("the host name '{}' is in use", alias);
}

std::string complaint_about_dependency(const wire::Dependency& dependency,
                                       const run::Scenario& data) {
  const run::Role* const role = role_named(data, dependency.role());
  const auto condition = programs::condition_named(dependency.condition());
  if (role == nullptr || role->client())
    return fmt::format("it depends on '{}', which is no role of servers", dependency.role());
  if (!condition)
    return fmt::format("'{}' is none of started, ready and completed", dependency.condition());
  if (condition == programs::RolePlan::Condition::kReady && role->ready().empty())
    return fmt::format("it waits until {} is ready, which has no `ready` command", role->name());
  return "";
}

// It reads no file.
std::string complaint_about_image(const wire::Service& service) {
  if (service.has_build() && !service.image().empty()) return "give either image or build";
  if (!programs::runs_in_image(service)) {
    const bool has_none = service.entrypoint().empty() && service.working_dir().empty() &&
                          service.user().empty() && service.mount().empty();
    return has_none ? "" : "entrypoint, working_dir, user and mount need an image";
  }
  if (!service.working_dir().empty() && !service.working_dir().starts_with('/'))
    return "working_dir must be an absolute path";
  for (const wire::Mount& mount : service.mount()) {
    const std::string target = std::filesystem::path(mount.target()).lexically_normal();
    if (mount.source().empty() || !target.starts_with('/'))
      return "a mount needs a source, and an absolute path as its target";
    if (!programs::may_lie_on_disk(target) || guest::is_within(target, guest::kDataDirectory))
      return fmt::format("nothing of the host can be mounted at {}", target);
  }
  return "";
}

std::string complaint_about_service(const wire::Service& service, const run::Scenario& data,
                                    std::set<std::string>& host_names) {
  if (!service.database().empty()) return "only a scenario's own file can name a database";
  if (!service.schema().empty()) return "a schema needs a database";
  const run::Role* const role = role_named(data, service.role());
  if (role == nullptr || is_composer(data, *role)) return "there is no such role with a command";
  if (!programs::restart_named(service.restart()))
    return fmt::format("restart: '{}' is neither on-failure nor always", service.restart());
  if (role->client() && !service.restart().empty()) return "only servers restart";
  for (const std::string& alias : service.alias()) {
    if (std::string complaint = complaint_about_alias(alias, host_names); !complaint.empty())
      return complaint;
  }
  for (const wire::Dependency& dependency : service.depends_on()) {
    if (std::string complaint = complaint_about_dependency(dependency, data); !complaint.empty())
      return complaint;
  }
  for (const wire::Mount& mount : service.shared_mount()) {
    if (mount.source().empty() || !mount.target().starts_with('/'))
      return "a shared_mount needs a source, and an absolute path as its target";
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
    const std::string complaint = complaint_about_service(service, *setup.scenario, host_names);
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
