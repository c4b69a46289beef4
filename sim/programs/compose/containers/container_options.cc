#include "sim/programs/compose/containers/container_options.h"

#include <algorithm>
#include <array>
#include <string>

#include "sim/core/strings.h"
#include "sim/programs/compose/service_keys.h"
#include "sim/programs/compose/stop_options.h"

namespace seedbed::compose_file {
namespace {

std::string full_name_of_network(const std::string& network, const Project& project) {
  const Tree& declared = project.keys["networks"][network];
  if (!declared["name"].is_null()) return declared["name"].text();
  const bool is_external = declared["external"].is_mapping() || declared["external"].boolean(false);
  return is_external ? network : project.name + "_" + network;
}

// An item is "NAME=ADDRESS" or "NAME:ADDRESS", and an entry of a mapping has addresses.
void add_extra_hosts(const Tree& hosts, Tree& fields, Warnings& warnings) {
  for (const Tree& host : hosts.is_mapping() ? hosts.entries() : hosts.as_list()) {
    for (const std::string& text : host.texts()) {
      const std::string item = hosts.is_mapping() ? host.key + "=" + text : text;
      const size_t sign = item.find_first_of("=:");
      if (sign == std::string::npos || item.find_first_of(" \n") != std::string::npos)
        host.place.refuse("extra_hosts: expected NAME=ADDRESS");
      const std::string address(without_blanks(std::string_view(item).substr(sign + 1), "[]"));
      if (address == "host-gateway") {
        warn_of_difference(host.place, "the host-gateway", warnings);
      } else {
        fields.entry("extra_host").append({address + "\t" + item.substr(0, sign), host.place});
      }
    }
  }
}

void add_ulimits(const Tree& limits, Tree& fields) {
  // In the order of their numbers in Linux.
  constexpr std::array<std::string_view, 16> kResources{
      "cpu",     "fsize", "data",  "stack",      "core",     "rss",  "nproc",  "nofile",
      "memlock", "as",    "locks", "sigpending", "msgqueue", "nice", "rtprio", "rttime"};
  for (const Tree& limit : limits.entries()) {
    const auto* const resource = std::ranges::find(kResources, limit.key);
    if (resource == kResources.end()) limit.refuse("there is no such ulimit");
    Tree& own = fields.entry("ulimit").append({Tree::Kind::kMapping, limit.place});
    own.set("resource", std::to_string(resource - kResources.begin()));
    for (const char* const key : {"soft", "hard"})
      own.set(key, (limit.is_mapping() ? limit[key] : limit).text());
  }
}

// The time after which Docker calls a service unhealthy that fails all its checks.
int64_t time_until_unhealthy_ms(const Service& service) {
  constexpr int64_t kUsualIntervalMs = 30'000;
  constexpr int64_t kMaxMs = 90'000;  // the set-up has two minutes, beside the start periods
  const Tree& check = service.keys["healthcheck"];
  const int64_t interval =
      check["interval"].is_null() ? kUsualIntervalMs : milliseconds_of(check["interval"]);
  return start_period_ms(service) + std::min(interval * check["retries"].count(3), kMaxMs);
}

}  // namespace

Tree container_options(const RoleDraft& role, const Project* project, Warnings& warnings) {
  const Service& service = role.service;
  Tree fields(Tree::Kind::kMapping, service.keys.place);
  if (project != nullptr) {
    if (service.keys["container_name"].is_null())
      fields.set("name", project->name + "-" + service.name);
    for (const std::string& network : service.networks)
      fields.entry("network").append({full_name_of_network(network, *project), fields.place});
  }
  if (!service.keys["hostname"].is_null()) fields.set("hostname", service.keys["hostname"]);
  const Tree& check = service.keys["healthcheck"];
  if (const int64_t timeout = check["timeout"].is_null() ? 0 : milliseconds_of(check["timeout"]))
    fields.set("health_timeout_ms", std::to_string(timeout));
  const bool is_disabled = check["disable"].boolean(false) || !check["test"].is_null();
  if (role.runs_in_image && is_disabled && service.health_test.empty())
    fields.set("without_image_health_check", "true");
  if (role.is_stand_in) fields.set("is_stand_in", "true");
  if (!role.ignored_build_steps.empty())
    fields.set("ignored_build_steps", role.ignored_build_steps);
  if (service.keys["init"].boolean(false)) fields.set("init", "true");
  if (std::ranges::any_of(service.keys["security_opt"].texts(), forbids_new_privileges))
    fields.set("no_new_privileges", "true");
  const bool has_ports =
      !service.keys["ports"].children().empty() || !service.keys["expose"].children().empty();
  if (has_ports && service.health_test.empty()) fields.set("has_ports", "true");
  add_ulimits(service.keys["ulimits"], fields);
  add_extra_hosts(service.keys["extra_hosts"], fields, warnings);
  if (service.has_optional_health)
    fields.set("optional_health_ms", std::to_string(time_until_unhealthy_ms(service)));
  if (!role.runs_in_image && could_use_image(service)) fields.set("could_use_image", "true");
  return fields;
}

int64_t start_period_ms(const Service& service) {
  const Tree& period = service.keys["healthcheck"]["start_period"];
  return period.is_null() ? 0 : milliseconds_of(period);
}

bool could_use_image(const Service& service) {
  const Tree& own = service.keys["x-seedbed"];
  return (!service.image.empty() || !service.build_context.empty()) && own["command"].is_null() &&
         own["directory"].is_null();
}

}  // namespace seedbed::compose_file
