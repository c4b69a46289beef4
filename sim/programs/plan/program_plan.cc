#include "sim/programs/plan/program_plan.h"

#include <algorithm>
#include <utility>

#include "sim/core/check.h"
#include "sim/core/strings.h"
#include "sim/programs/plan/options.pb.h"
#include "sim/run/plan/phases.h"

namespace seedbed::programs {
namespace {

using servers::wire::Options;
using servers::wire::Service;

ImagePlan image_of_service(const Service& service, const std::string& directory) {
  ImagePlan image{.name = {service.image(), directory},
                  .entry_point = {service.entrypoint().begin(), service.entrypoint().end()},
                  .user = service.user()};
  if (!service.has_build()) return image;
  const auto& build = service.build();
  image.name = {"built in " + (build.context().empty() ? "." : build.context()), directory,
                container::BuildRecipe{build.context(),
                                       build.dockerfile(),
                                       build.target(),
                                       {build.arg().begin(), build.arg().end()}}};
  return image;
}

FilesPlan files_of_service(const Service& service) {
  const auto if_set = [](bool is_set, uint32_t value) {
    return is_set ? std::optional(value) : std::nullopt;
  };
  const auto& build = service.host_build();
  FilesPlan files{.directory = service.working_dir(),
                  .is_read_only = service.read_only(),
                  .build_context = build.context(),
                  .ignored_in_context = {build.ignored().begin(), build.ignored().end()}};
  for (const auto& mount : service.mount()) {
    files.mounts[mount.target()] = {.type = mount_type_named(mount.type()).value(),
                                    .source = mount.source(),
                                    .content = mount.content(),
                                    .mode = if_set(mount.has_mode(), mount.mode()),
                                    .user = if_set(mount.has_uid(), mount.uid()),
                                    .group = if_set(mount.has_gid(), mount.gid()),
                                    .is_read_only = mount.read_only(),
                                    .begins_empty = mount.no_copy(),
                                    .is_secret = mount.secret(),
                                    .size = mount.size(),
                                    .allows_programs = mount.exec()};
  }
  for (const auto& copy : build.copy()) {
    files.copies.push_back(
        {copy.source(), copy.target(), if_set(copy.has_mode(), copy.mode()), copy.build_results()});
  }
  return files;
}

void assign_shared_machines(std::vector<RolePlan>& roles) {
  std::map<std::string, const RolePlan*> first_users;  // by volume
  for (RolePlan& role : roles) {
    for (const auto& [target, mount] : role.files.mounts) {
      if (mount.type != MountPlan::Type::kVolume || mount.source.empty()) continue;
      role.shared_machine = role.name();
      const std::string joined =
          first_users.try_emplace(mount.source, &role).first->second->shared_machine;
      for (RolePlan& other : roles) {
        if (other.shared_machine == joined) other.shared_machine = role.name();
      }
    }
  }
}

ContainerPlan plan_of_container(const servers::wire::Container& container) {
  ContainerPlan plan{.name = container.name(),
                     .hostname = container.hostname(),
                     .networks = {container.network().begin(), container.network().end()},
                     .takes_image_health_check = !container.without_image_health_check(),
                     .is_stand_in = container.is_stand_in(),
                     .ignored_build_steps = container.ignored_build_steps(),
                     .could_use_image = container.could_use_image(),
                     .has_init = container.init(),
                     .extra_hosts = {container.extra_host().begin(), container.extra_host().end()},
                     .has_no_new_privileges = container.no_new_privileges(),
                     .has_ports = container.has_ports()};
  for (const auto& limit : container.ulimit())
    plan.resource_limits[static_cast<int>(limit.resource())] = {static_cast<rlim_t>(limit.soft()),
                                                                static_cast<rlim_t>(limit.hard())};
  if (container.has_optional_health_ms())
    plan.time_for_optional_health = container.optional_health_ms() * 1ms;
  if (container.has_health_timeout_ms()) plan.health_timeout = container.health_timeout_ms() * 1ms;
  return plan;
}

// A command and a test template have no final turns, and declared losses are no delays.
Duration patience_of(const run::Scenario& data, const Options& options) {
  if (options.has_exec() || !data.test_template().empty() || !options.lost_writes().empty())
    return {};
  return look_again_time(data);
}

void apply_service(const Service& service, const Options& options, RolePlan& role) {
  if (runs_in_image(service)) role.image = image_of_service(service, role.command.directory);
  role.files = files_of_service(service);
  role.further_groups.assign(service.group_add().begin(), service.group_add().end());
  for (const auto& one : service.depends_on())
    role.depends_on.push_back({one.role(), condition_named(one.condition()).value()});
  role.aliases.assign(service.alias().begin(), service.alias().end());
  role.restart = restart_named(service.restart()).value();
  role.max_restarts = service.max_restarts();
  if (!service.stop_signal().empty()) role.stop_signal = stop_signal_named(service.stop_signal());
  if (service.has_container()) role.container = plan_of_container(service.container());
  if (service.has_stop_grace_ms()) role.stop_grace = service.stop_grace_ms() * 1ms;
  role.stands_in_for = service.stands_in_for();
  role.not_simulated.assign(service.not_simulated().begin(), service.not_simulated().end());
  if (options.ignore_shared_mounts()) return;
  for (const auto& mount : service.shared_mount())
    role.shared_mounts[mount.target()] = mount.source();
  role.host_sockets.assign(service.host_socket().begin(), service.host_socket().end());
}

void apply_options(const Options& options, RolePlan& role) {
  for (const Service& service : options.service()) {
    if (service.role() == role.name()) apply_service(service, options, role);
  }
  for (const auto& user : options.user()) {
    if (user.role() == role.name())
      role.user = {user.id(), user.has_group() ? user.group() : user.id()};
  }
  for (const auto& image : options.data().image()) {
    if (image.role() == role.name()) role.data_command = image.command();
  }
  role.files.built_files = options.exec().built_files();
  role.is_test = std::ranges::count(options.test_role(), role.name()) > 0;
}

}  // namespace

const RolePlan& ProgramPlan::of(const run::Role& role) const {
  const auto found = std::ranges::find(roles, role.name(), &RolePlan::name);
  CHECK(found != roles.end());
  return *found;
}

ProgramPlan plan_of(const run::Scenario& data, const google::protobuf::Message* options) {
  const auto* const of_servers = dynamic_cast<const Options*>(options);
  ProgramPlan plan{.setup = {data.setup().begin(), data.setup().end()},
                   .has_services = of_servers != nullptr && !of_servers->service().empty()};
  if (of_servers != nullptr) plan.patience = patience_of(data, *of_servers);
  for (const run::Role& role : data.role()) {
    plan.roles.push_back({.own = &role, .command = command_of(data, &role)});
    if (of_servers != nullptr) apply_options(*of_servers, plan.roles.back());
    plan.has_containers |= plan.roles.back().container.has_value();
  }
  assign_shared_machines(plan.roles);
  // A Compose file asks for a set-up phase with this command, and an image may lack the program.
  const run::Role* const first_server = role_of(data, NodeId{1});
  if (first_server != nullptr && plan.of(*first_server).image) std::erase(plan.setup, "true");
  return plan;
}

Options* options_of_servers(Scenario& scenario) {
  return dynamic_cast<Options*>(scenario.options.get());
}

std::optional<RolePlan::Condition> condition_named(std::string_view name) {
  if (name.empty() || name == "started") return RolePlan::Condition::kStarted;
  if (name == "ready") return RolePlan::Condition::kReady;
  if (name == "completed") return RolePlan::Condition::kCompleted;
  return std::nullopt;
}

std::optional<RolePlan::Restart> restart_named(std::string_view name) {
  if (name.empty()) return RolePlan::Restart::kNo;
  if (name == "on-failure") return RolePlan::Restart::kOnFailure;
  if (name == "always") return RolePlan::Restart::kAlways;
  return std::nullopt;
}

std::optional<MountPlan::Type> mount_type_named(std::string_view name) {
  if (name.empty() || name == "bind") return MountPlan::Type::kBind;
  if (name == "link") return MountPlan::Type::kLink;
  if (name == "volume") return MountPlan::Type::kVolume;
  if (name == "tmpfs") return MountPlan::Type::kTmpfs;
  if (name == "text") return MountPlan::Type::kText;
  return std::nullopt;
}

std::optional<int> stop_signal_named(std::string_view name) {
  constexpr std::pair<std::string_view, int> kSignals[] = {
      {"HUP", SIGHUP},   {"INT", SIGINT},   {"QUIT", SIGQUIT},  {"ABRT", SIGABRT},
      {"KILL", SIGKILL}, {"USR1", SIGUSR1}, {"USR2", SIGUSR2},  {"ALRM", SIGALRM},
      {"TERM", SIGTERM}, {"PWR", SIGPWR},   {"WINCH", SIGWINCH}};
  constexpr int kFirstRealTimeSignal = 34;  // as Docker counts, whatever C library an image has
  constexpr int kLastSignal = 64;
  if (name.empty()) return SIGTERM;
  std::string capitals = ascii_upper(name);
  if (capitals.starts_with("SIG")) capitals.erase(0, 3);
  for (const auto& [known, number] : kSignals) {
    if (capitals == known) return number;
  }
  if (capitals == "RTMIN") return kFirstRealTimeSignal;
  if (capitals == "RTMAX") return kLastSignal;
  for (int number = 1; number <= kLastSignal; ++number) {
    if (name == std::to_string(number)) return number;
  }
  for (int offset = 1; offset <= kLastSignal - kFirstRealTimeSignal; ++offset) {
    if (capitals == "RTMIN+" + std::to_string(offset)) return kFirstRealTimeSignal + offset;
    if (capitals == "RTMAX-" + std::to_string(offset)) return kLastSignal - offset;
  }
  return std::nullopt;
}

bool is_host_name(std::string_view name) {
  constexpr size_t kMaxNameBytes = 253;
  constexpr size_t kMaxLabelBytes = 63;
  if (name.empty() || name.size() > kMaxNameBytes ||
      name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_-.") != std::string_view::npos)
    return false;
  for (size_t dot = 0; (dot = name.find('.')) != std::string_view::npos;
       name.remove_prefix(dot + 1)) {
    if (dot > kMaxLabelBytes) return false;
  }
  return name.size() <= kMaxLabelBytes;
}

bool runs_in_image(const Service& service) {
  return !service.image().empty() || service.has_build();
}

}  // namespace seedbed::programs
