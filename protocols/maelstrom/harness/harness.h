// The harness runs one test as `maelstrom test` would, but in virtual time and by a seed.
//
//   Report report = run_test(scenario, settings, /*seed=*/1, {});
//   report.results.indented();    // results.edn
//
// The servers are the same hosts as in a scenario. All else is Maelstrom's design: its network,
// clients, generators, nemesis and checkers.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "protocols/maelstrom/harness/workload.h"
#include "sim/run/scenario.h"

namespace seedbed::maelstrom::harness {

struct Report {
  Validity validity = Validity::kUnknown;
  // A node crashed or could not be set up. Maelstrom then gives no verdict.
  bool aborted = false;
  Edn results;
  Ops history;
  std::vector<std::string> findings;  // sentences that say why the test is not valid
  std::vector<std::string> notes;     // sentences about flaws that Maelstrom tolerates
  std::vector<std::string> level;     // sentences about how the programs were run
  uint64_t trace_hash = 0;
  Duration virtual_time{};
};

// Of `scenario`, only the command, the workload's name, the options and real_time count. It must
// have as many servers as `settings` has nodes.
Report run_test(const Scenario& scenario, const Settings& settings, uint64_t seed,
                const Observers& observers);

}  // namespace seedbed::maelstrom::harness
