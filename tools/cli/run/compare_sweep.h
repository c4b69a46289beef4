// The part of `seedbed compare` that serves --sweep, --measure and --plot.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "tools/cli/common/arguments.h"
#include "tools/cli/common/context.h"
#include "tools/cli/common/selection.h"

namespace seedbed {

// As typed.
struct CompareArguments {
  std::vector<std::string> scenarios;
  std::optional<std::string> seeds;
  bool json = false;
  SelectionArguments selection;
  std::vector<std::string> sweeps;
  std::vector<std::string> measures;
  std::optional<std::string> plot;
  std::optional<std::string> title;    // of the plot
  std::optional<std::string> x_label;  // of the plot
  std::optional<std::string> save_costs;
  std::optional<std::string> check_costs;
  double tolerance_percent = 10;
};

// Throws ConfigError if `text` is no range of seeds, or an empty one.
SeedRange seeds_to_compare(const std::string& text);

// Blocks. Measures every point with `seeds`, prints and plots the results, and returns the exit
// code. Throws ConfigError before it measures anything if an argument is wrong.
int compare_sweep(const CompareArguments& arguments, SeedRange seeds, const Context& context);

}  // namespace seedbed
