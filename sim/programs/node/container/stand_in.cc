#include "sim/programs/node/container/stand_in.h"

#include <fmt/format.h>
#include <sys/wait.h>

#include <algorithm>
#include <array>
#include <string_view>

#include "sim/core/guard.h"
#include "sim/os/process/host/host_view.h"
#include "sim/os/process/runtimes.h"
#include "sim/programs/node/machine.h"
#include "sim/programs/node/node_setup.h"

namespace seedbed::programs {
namespace {

// Without these, a program of the host may not find its parts.
constexpr std::array<std::string_view, 6> kVariablesOfInstallation{
    "CLASSPATH", "HOME", "LD_LIBRARY_PATH", "PATH", "TMPDIR", "USER"};

// These entries of RolePlan::not_simulated withhold something that a program may need. The others
// are restrictions, or MountWatch notices their use.
constexpr std::string_view kDifferencesThatWithhold[] = {"a user with a name",
                                                         "a working_dir outside of a bind mount",
                                                         "the host-gateway",
                                                         "sharing the VOLUMEs of an image",
                                                         "cap_add",
                                                         "credential_spec",
                                                         "devices",
                                                         "dns",
                                                         "dns_opt",
                                                         "dns_search",
                                                         "domainname",
                                                         "external_links",
                                                         "gpus",
                                                         "ipc",
                                                         "mac_address",
                                                         "pid",
                                                         "privileged",
                                                         "runtime",
                                                         "stdin_open",
                                                         "sysctls",
                                                         "tty",
                                                         "use_api_socket",
                                                         "uts"};

// As a shell reports a program that it cannot find or execute.
bool lacks_program(int status) {
  return WIFEXITED(status) && (WEXITSTATUS(status) == 126 || WEXITSTATUS(status) == 127);
}

// Empty if the failure is the application's own.
std::string difference_from_image(const Machine& machine, const ContainerPlan& container,
                                  int status) {
  const RolePlan& role = machine.plan();
  if (container.is_stand_in && !role.image)
    return fmt::format("It is only a stand-in for {}", role.stands_in_for);
  const std::string start = fmt::format("A program of this host replaces {}", role.stands_in_for);
  const std::string& ignored = container.ignored_build_steps;
  const bool has_worked = time_left_for_setup(machine) == kForever &&
                          machine.shared().counts->nodes[machine.env().self()].has_sent_data;
  if (!ignored.empty() && !has_worked) return fmt::format("{}, without {}", start, ignored);
  const auto lacked = std::ranges::find_first_of(role.not_simulated, kDifferencesThatWithhold);
  if (lacked != role.not_simulated.end() && !has_worked)
    return "Seedbed does not simulate " + *lacked;
  return lacks_program(status) && !role.image
             ? start + ", which may have programs that this host lacks"
             : "";
}

// Empty unless a service that was still starting has refused the node's latest connection to it.
std::string early_start_of(const Machine& machine) {
  SharedRun& run = machine.shared();
  for (const auto& [peer, time] : run.counts->nodes[machine.env().self()].refused_by) {
    const run::Role* const other = role_of(*machine.setup().scenario, peer);
    if (other == nullptr || run.nodes[peer].first_healthy <= time) continue;
    return fmt::format(
        "{0} was refused by {1} before {1} was ready. To wait for the healthcheck of {1}, give "
        "{0} `depends_on: {{{1}: {{condition: service_healthy}}}}`",
        machine.role().name(), other->name());
  }
  return "";
}

}  // namespace

std::vector<std::string> variables_kept_from(const RolePlan& role) {
  std::vector<std::string> names;
  if (!is_stand_in(role)) return names;
  Variables inherited;
  {
    const ChildDoor door;
    inherited = host_view().variables();
  }
  for (const auto& [name, value] : inherited) {
    if (std::ranges::count(kVariablesOfInstallation, name) == 0) names.push_back(name);
  }
  return names;
}

Breakdown blame_stand_in(const Machine& machine, Breakdown failure, int status) {
  const RolePlan& role = machine.plan();
  if (failure.kind != Breakdown::Kind::kFailed) return failure;
  if (!role.image && !machine.shared().has_had_fault && lacks_module(failure.output)) {
    failure.kind = Breakdown::Kind::kNotTested;
    failure.cause = Cause::kStandIn;
    failure.what += ". It needs a module that is not installed on this host";
    if (role.container && role.container->could_use_image) failure.what += kAdviceOfImages;
    return failure;
  }
  if (!role.container || machine.shared().has_had_fault) return failure;
  if (const std::string race = early_start_of(machine);
      status != 0 && !lacks_program(status) && !race.empty()) {
    failure.what += ". " + race;
    return failure;
  }
  if (const std::string difference = difference_from_image(machine, *role.container, status);
      !difference.empty()) {
    failure.kind = Breakdown::Kind::kNotTested;
    failure.cause = Cause::kStandIn;
    failure.what += fmt::format(". {}, so this may be no fault of the application", difference);
  }
  if (role.container->could_use_image) failure.what += kAdviceOfImages;
  return failure;
}

}  // namespace seedbed::programs
