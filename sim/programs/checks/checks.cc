#include "sim/programs/checks/checks.h"

#include "sim/run/roles/program_roles.h"

namespace seedbed::programs {

std::vector<CheckSpec> checks_of_records(LimitsOf limits) {
  return {{"Assertions", "each `always` of a program holds, and no `unreachable` is reached",
           Evidence::kWorld, make_assertions_check},
          {"History", "recorded operations fit the model or level that the scenario names",
           Evidence::kClients, make_history_check},
          {std::string(kCheckerRuns),
           "a checker of the user's own prints its findings, and exits with 0", Evidence::kWorld,
           [=](const Setup& setup) { return make_users_checks(setup, limits); }}};
}

}  // namespace seedbed::programs
