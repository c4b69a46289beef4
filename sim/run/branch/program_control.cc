#include "sim/run/branch/program_control.h"

#include "sim/run/simulation.h"

namespace seedbed {

ProgramControl control_of(const Scenario& resolved, StackPool& stacks) {
  const Simulation unstarted(resolved, /*seed=*/0, stacks, {}, nullptr, false);
  return *unstarted.setup().views->get<ProgramControl>();
}

}  // namespace seedbed
