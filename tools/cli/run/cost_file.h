// The file of `compare --save-costs`. It is JSON with a line for each cost, so that the difference
// between two versions can be read. docs/reference/costs.md describes its fields.
#pragma once

#include <string>
#include <vector>

#include "sim/explore/costs/cost_table.h"

namespace seedbed {

struct CostFile {
  struct Entry {
    std::string scenario;  // as it was typed
    ScenarioCosts costs;
  };

  std::string seeds;                  // as for --seeds
  std::vector<std::string> settings;  // of --set
  std::vector<Entry> scenarios = {};
};

std::string to_text(const CostFile& file);

// Throws ConfigError if the file cannot be read, or is no table of costs.
CostFile read_cost_file(const std::string& path);

}  // namespace seedbed
