#include "sim/programs/compose/service_keys.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/run/scenario.pb.h"

namespace seedbed::compose_file {
namespace {

constexpr std::string_view kHonouredKeys =
    "build command configs container_name depends_on deploy entrypoint env_file environment "
    "extends extra_hosts group_add healthcheck hostname image init links networks profiles "
    "read_only restart scale secrets shm_size ulimits volumes_from "
    "stop_grace_period stop_signal tmpfs user volumes working_dir";
constexpr std::string_view kIgnoredKeys =
    "annotations attach develop expose label_file labels logging platform ports pull_policy "
    "pull_refresh_after";
constexpr std::string_view kKeysWithWarning =
    "blkio_config cap_add cap_drop cgroup cgroup_parent cpu_count cpu_percent cpu_period cpu_quota "
    "cpu_rt_period cpu_rt_runtime cpu_shares cpus cpuset credential_spec device_cgroup_rules "
    "devices dns dns_opt dns_search domainname external_links gpus "
    "isolation mac_address mem_limit mem_reservation mem_swappiness memswap_limit oom_kill_disable "
    "oom_score_adj pids_limit pre_stop privileged runtime security_opt "
    "stdin_open storage_opt sysctls tty use_api_socket "
    "userns_mode uts";
// Without one of these, the services would do other work, or not find each other.
constexpr std::string_view kRefusedKeys = "models network_mode post_start pre_start provider";
// These are refused only if they join two services.
constexpr std::string_view kNamespaceKeys = "ipc pid";

// What the top-level x-seedbed has beside the fields of a scenario.
constexpr std::string_view kProjectKeys =
    "clients checkers hosts http images never_logged no_rows secrets tests";
constexpr std::string_view kOwnKey = "x-seedbed";

bool is_among(std::string_view key, std::string_view keys) {
  return fmt::format(" {} ", keys).find(fmt::format(" {} ", key)) != std::string::npos;
}

[[noreturn]] void refuse_key(const Tree& entry, std::string_view key_of_service) {
  entry.refuse(
      fmt::format("this key cannot be simulated; to run the service without it, give it "
                  "`x-seedbed: {{ignore: [{}]}}`",
                  key_of_service));
}

void check_deploy_keys(const Tree& deploy, Warnings& warnings) {
  deploy.require_keys(
      "replicas restart_policy resources mode labels placement endpoint_mode update_config "
      "rollback_config");
  deploy["restart_policy"].require_keys("condition max_attempts delay window");
  for (const Tree* const entry : {&deploy["resources"], &deploy["restart_policy"]["delay"],
                                  &deploy["restart_policy"]["window"]}) {
    if (!entry->is_null()) warn_of_difference(entry->place, entry->key, warnings);
  }
}

// Other extensions are not searched: they may hold fragments that aliases put in the right place.
void refuse_own_keys_in(const Tree& tree) {
  for (const Tree& child : tree.children()) {
    if (!child.key.starts_with("x-")) {
      refuse_own_keys_in(child);
    } else if (child.is_mapping() && !child.has_anchor && resembles_own_key(child.key)) {
      child.refuse("Seedbed reads 'x-seedbed' only at the top level, and directly in a service");
    }
  }
}

// `owner` is the project or a service. A value with an anchor, such as that of `x-seeder`, has a
// use of its own.
void refuse_misspelt_own_key(const Tree& owner) {
  for (const Tree& entry : owner.entries()) {
    if (entry.key != kOwnKey && !entry.has_anchor && resembles_own_key(entry.key))
      entry.place.refuse(fmt::format("unknown key '{}'; did you mean '{}'?", entry.key, kOwnKey));
  }
}

void refuse_project_keys_in(const Tree& extension) {
  for (const Tree& entry : extension.entries()) {
    if (run::Role::descriptor()->FindFieldByName(entry.key) == nullptr &&
        (is_among(entry.key, kProjectKeys) ||
         run::Scenario::descriptor()->FindFieldByName(entry.key) != nullptr))
      entry.refuse("this key belongs in the top-level x-seedbed, and not in that of a service");
  }
}

}  // namespace

void check_extension_keys(const Tree& project) {
  refuse_misspelt_own_key(project);
  for (const Tree& section : project.entries()) {
    if (section.key != "services" && !section.key.starts_with("x-")) refuse_own_keys_in(section);
  }
  for (const Tree& service : project["services"].entries()) {
    if (service.key.starts_with("x-") && resembles_own_key(service.key))
      service.refuse("this is no service: move 'x-seedbed' to the top level, or into a service");
    refuse_misspelt_own_key(service);
    refuse_project_keys_in(service[kOwnKey]);
    for (const Tree& entry : service.entries()) {
      if (!entry.key.starts_with("x-")) refuse_own_keys_in(entry);
    }
  }
}

void require_service_keys(const Tree& service) {
  service.require_keys(fmt::format("{} {} {} {} {}", kHonouredKeys, kIgnoredKeys, kKeysWithWarning,
                                   kRefusedKeys, kNamespaceKeys));
}

void check_service_keys(const Tree& service, Warnings& warnings) {
  for (const Tree& entry : service.entries()) {
    if (entry.is_null() || (entry.key == "network_mode" && entry.text() == "bridge")) continue;
    if (entry.key == "security_opt" && std::ranges::all_of(entry.texts(), forbids_new_privileges))
      continue;
    if (entry.key == "network_mode" && entry.text() == "none") {
      warn_of_difference(entry.place, "keeping the service off the network", warnings);
      continue;
    }
    const bool is_namespace = is_among(entry.key, kNamespaceKeys);
    if (is_among(entry.key, kRefusedKeys) || (is_namespace && entry.text().starts_with("service:")))
      refuse_key(entry, entry.key);
    if (is_namespace || is_among(entry.key, kKeysWithWarning))
      warn_of_difference(entry.place, entry.key, warnings);
  }
  for (const Tree& source : service["volumes_from"].as_list()) {
    if (source.text().starts_with("container:"))
      refuse_key(service["volumes_from"], "volumes_from");
    warn_of_difference(source.place, "sharing the VOLUMEs of an image", warnings);
  }
  check_deploy_keys(service["deploy"], warnings);
  for (const Tree& network : service["networks"].entries()) {
    network.require_keys(
        "aliases priority gw_priority ipv4_address ipv6_address link_local_ips driver_opts "
        "interface_name mac_address");
    for (const Tree& entry : network.entries()) {
      if (is_among(entry.key, "ipv4_address ipv6_address link_local_ips"))
        refuse_key(entry, "networks");
      if (is_among(entry.key, "driver_opts interface_name mac_address"))
        warn_of_difference(entry.place, entry.key, warnings);
    }
  }
  for (const Tree& volume : service["volumes"].entries()) {
    if (const Tree* const subpath = volume["volume"].find("subpath"))
      refuse_key(*subpath, "volumes");
  }
}

void warn_of_difference(const Place& place, std::string_view what, Warnings& warnings) {
  warnings.push_back(
      {fmt::format("{}: {} is not simulated", place.text(), what), std::string(what)});
}

bool forbids_new_privileges(std::string_view option) {
  return is_among(option, "no-new-privileges no-new-privileges:true no-new-privileges=true");
}

}  // namespace seedbed::compose_file
