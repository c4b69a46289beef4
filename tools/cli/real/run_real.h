// seedbed run --real: the scenario's workload against servers on real sockets.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "tools/cli/common/selection.h"

namespace seedbed {

struct RealRunArguments {
  bool wanted = false;
  std::optional<std::string> addresses;
  std::optional<std::string> data;
  std::optional<std::string> history;
  bool details = false;  // a copy of --details, which `run` declares

  // Call it after the options of simulated runs, which --real excludes, have been added.
  void add_to(CLI::App& verb);
};

// Runs, prints the result, and returns the exit code.
int run_real(const RealRunArguments& arguments, const Selection& selection, uint64_t seed,
             bool as_json, const Context& context);

}  // namespace seedbed
