#include "sim/programs/node/container/stand_in.h"

#include <fmt/format.h>
#include <sys/wait.h>

#include <algorithm>
#include <array>
#include <string_view>

#include "sim/child/host/host_view.h"
#include "sim/core/guard.h"
#include "sim/programs/node/machine.h"
#include "sim/programs/node/node_setup.h"

namespace seedbed::programs {
namespace {

// Without these, a program of the host may not find its parts.
constexpr std::array<std::string_view, 5> kVariablesOfInstallation{"HOME", "LD_LIBRARY_PATH",
                                                                   "PATH", "TMPDIR", "USER"};

// As a shell reports a program that it cannot find or execute.
bool lacks_program(int status) {
  return WIFEXITED(status) && (WEXITSTATUS(status) == 126 || WEXITSTATUS(status) == 127);
}

// Empty if the failure is the application's own.
std::string difference_from_image(const Machine& machine, int status) {
  const RolePlan& role = machine.plan();
  if (!role.container || role.image || machine.shared().has_had_fault) return "";
  if (role.container->is_stand_in)
    return fmt::format("It is only a stand-in for {}", role.stands_in_for);
  const std::string start = fmt::format("A program of this host replaces {}", role.stands_in_for);
  const std::string& ignored = role.container->ignored_build_steps;
  const bool has_worked = time_left_for_setup(machine) == kForever &&
                          machine.shared().counts->nodes[machine.env().self()].has_sent_data;
  if (!ignored.empty() && !has_worked) return fmt::format("{}, without {}", start, ignored);
  return lacks_program(status) ? start + ", which may have programs that this host lacks" : "";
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
  if (failure.kind != Breakdown::Kind::kFailed) return failure;
  const std::string difference = difference_from_image(machine, status);
  if (difference.empty()) return failure;
  failure.kind = Breakdown::Kind::kNotTested;
  failure.cause = Cause::kStandIn;
  failure.what += fmt::format(". {}, so this may be no fault of the application", difference);
  return failure;
}

}  // namespace seedbed::programs
