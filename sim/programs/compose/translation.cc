#include "sim/programs/compose/translation.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sim/programs/compose/containers/outside_hosts.h"
#include "sim/programs/compose/example_databases.h"
#include "sim/programs/compose/example_requests.h"
#include "sim/programs/compose/invariants.h"
#include "sim/programs/compose/merge.h"
#include "sim/programs/compose/mounts.h"
#include "sim/programs/compose/service_keys.h"
#include "sim/programs/compose/service_role.h"

namespace seedbed::compose_file {
namespace {

// A service may name the image that another one builds.
void inherit_build(Service& service, const Project& project) {
  for (const Service& other : project.services) {
    if (service.image.empty() || !service.build_context.empty()) return;
    if (other.image != service.image || other.build_context.empty()) continue;
    service.build_context = other.build_context;
    service.build_arguments = other.build_arguments;
    service.keys.set("build", other.keys["build"]);
  }
}

bool has_optional_health(const Service& service, const std::vector<Service>& all) {
  bool is_awaited = false;
  for (const Service& other : all) {
    for (const Dependency& dependency : other.depends_on) {
      if (dependency.service != service.name) continue;
      if (dependency.is_required) return false;
      is_awaited |= dependency.condition == "service_healthy";
    }
  }
  return is_awaited;
}

// The services that have nodes, without their dependencies on the others.
std::vector<Service> running_services(const Project& project) {
  std::vector<Service> services = project.services;
  std::erase_if(services, [](const Service& service) { return service.replicas == 0; });
  for (Service& service : services) {
    inherit_build(service, project);
    std::erase_if(service.depends_on, [&](const Dependency& dependency) {
      return std::ranges::count(services, dependency.service, &Service::name) == 0;
    });
  }
  for (Service& service : services)
    service.has_optional_health = has_optional_health(service, services);
  mark_shared_volumes(services);
  name_roles(services);
  return services;
}

// `scenario` has a role for each of the `services`, in their order.
void require_health_checks(const std::vector<Service>& services, const Tree& scenario) {
  for (const Service& service : services) {
    for (const Dependency& dependency : service.depends_on) {
      const auto other = static_cast<size_t>(
          std::ranges::find(services, dependency.service, &Service::name) - services.begin());
      const Tree& options = scenario["options"]["service"].children()[other];
      const bool image_may_have_one = options["stands_in_for"].is_null() &&
                                      options["container"]["without_image_health_check"].is_null();
      if (dependency.condition == "service_healthy" && !image_may_have_one &&
          scenario["role"].children()[other]["ready"].is_null())
        dependency.place.refuse(
            fmt::format("depends_on: {} has no healthcheck", dependency.service));
    }
  }
}

// All nodes reach each other.
void check_networks(const std::vector<Service>& services, Warnings& warnings) {
  for (const Service& service : services) {
    for (const Service& other : services) {
      if (service.keys["networks"].is_null() ||
          std::ranges::any_of(service.networks, [&](const std::string& network) {
            return std::ranges::binary_search(other.networks, network);
          }))
        continue;
      return warn_of_difference(
          service.keys["networks"].place,
          fmt::format("keeping the networks of {} and {} apart", service.name, other.name),
          warnings);
    }
  }
}

// Each run begins with new volumes.
void check_volume_declarations(const Project& project, Warnings& warnings) {
  for (const Tree& volume : project.keys["volumes"].entries()) {
    for (const Tree& entry : volume.entries()) {
      if (entry.key == "external" || entry.key == "driver_opts" ||
          (entry.key == "driver" && entry.text() != "local"))
        warn_of_difference(entry.place, fmt::format("the volume's `{}`", entry.key), warnings);
    }
  }
}

// `program` is a command, or a mapping of fields.
Tree program_fields(const Tree& program) {
  if (program.is_mapping()) return program;
  Tree fields(Tree::Kind::kMapping, program.place);
  fields.set("command", program.text());
  return fields;
}

// A service's role may have another name than the service.
Tree http_kit_fields(const Tree& http, const std::vector<Service>& services) {
  Tree kit(Tree::Kind::kMapping, http.place);
  kit.set("http", http);
  const std::string url = "//" + http["service"].text();
  for (const Service& service : services) {
    if (url.find("//" + service.name + ":") != std::string::npos) kit.set("role", service.role);
  }
  return kit;
}

// The top-level x-seedbed, with `clients` as roles and `checkers` as `checker`.
Tree own_fields(const Tree& extension, const std::vector<Service>& services) {
  Tree fields(Tree::Kind::kMapping, extension.place);
  for (const Tree& entry : extension.entries()) {
    Tree part(Tree::Kind::kMapping, entry.place);
    if (std::optional<Tree> invariants = invariant_fields(entry, services)) {
      part = std::move(*invariants);
    } else if (entry.key == "clients") {
      for (const Tree& client : entry.entries()) {
        Tree& role = part.entry("role").append(Tree(Tree::Kind::kMapping, client.place));
        role.set("name", client.key);
        role.set("client", "true");
        merge(role, program_fields(client));
      }
    } else if (entry.key == "http") {
      part.entry("options").set("kit", http_kit_fields(entry, services));
    } else if (entry.key == "checkers") {
      for (const Tree& checker : entry.as_list())
        part.entry("checker").append(program_fields(checker));
    } else if (entry.key == "role" || entry.key == "checker") {
      for (const Tree& item : entry.as_list()) part.entry(entry.key).append(item);
    } else if (entry.key == "protocol" || entry.key == "component" || entry.key == "directory") {
      entry.refuse("the Compose file decides this field");
    } else if (entry.key != "images" && entry.key != "secrets" && entry.key != "hosts" &&
               entry.key != "requests" && entry.key != "accept" && entry.key != "once") {
      part.set(entry.key, entry);
    }
    merge(fields, std::move(part));
  }
  return fields;
}

}  // namespace

Translation translate(const Project& project, const std::filesystem::path& folder,
                      Warnings& warnings, const ImageChoice& images) {
  const std::vector<Service> services = running_services(project);
  if (services.empty()) project.keys["services"].refuse("none has a replica");
  Tree scenario(Tree::Kind::kMapping, project.keys["services"].place);
  scenario.set("protocol", "servers");
  const RoleContext context{
      .whole = &project,
      .project = project.folder,
      .scenario = folder,
      .prefers_images = project.keys["x-seedbed"]["images"].boolean(false) || images.prefers_images,
      .has_engine = images.has_engine};
  int64_t start_periods_ms = 0;  // a sum, since one service may wait for another
  for (const Service& service : services)
    start_periods_ms += add_role(service, context, scenario, warnings);
  require_health_checks(services, scenario);
  add_shared_mounts(services, folder, scenario.entry("options").entry("service"), warnings);
  check_networks(services, warnings);
  check_volume_declarations(project, warnings);

  const Tree& extension = project.keys["x-seedbed"];
  Tree own = own_fields(extension, services);
  std::vector<std::string> outside_hosts = add_outside_hosts(extension["hosts"], scenario);
  if (std::optional<Tree> examples = example_fields(extension, outside_hosts))
    scenario.entry("options").set("examples", std::move(*examples));
  merge(scenario, std::move(own));
  add_example_databases(services, scenario);
  // Mistakes in the kit are reported at the options.
  if (const Tree* http = extension.find("http")) scenario.entry("options").place = http->place;
  for (const auto& [name, value] : project.made_up_secrets) {
    scenario.entry("options")
        .entry("supervision")
        .entry("made_up_secret")
        .append({name + "=" + value, scenario.place});
  }
  return {.fields = std::move(scenario),
          .start_periods_ms = start_periods_ms,
          .outside_hosts = std::move(outside_hosts),
          .has_only_tests = !extension["tests"].is_null() && extension["clients"].is_null(),
          .ports = ports_of_services(services)};
}

}  // namespace seedbed::compose_file
