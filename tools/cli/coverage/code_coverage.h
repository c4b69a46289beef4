// CodeCoverage: implements CoverageArguments for a verb. It does nothing unless one was given.
//
//   CodeCoverage coverage(arguments, scenarios);
//   own_inputs(options.scenarios[0]).block_watcher = coverage.start();
//   run_campaign(options);             // any runs, in this process or its forks
//   coverage.finish();
//   coverage.write_lcov();
//   fmt::print("{}", coverage.text());
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "sim/os/process/host/program_inputs.h"
#include "sim/os/supervisor/coverage/binary_coverage.h"
#include "sim/run/scenario.h"
#include "tools/cli/common/json.h"
#include "tools/cli/coverage/arguments.h"

namespace seedbed {

class CodeCoverage {
 public:
  CodeCoverage() = default;
  // Throws ConfigError if none of `scenarios` runs programs, or the LCOV file cannot be written.
  CodeCoverage(CoverageArguments arguments, const std::vector<Scenario>& scenarios);

  // Returns the watcher for the runs that count, or null.
  guest::BlockWatcher* start();
  // `stored_runs`: how many results came from a store instead of a run.
  void finish(uint64_t stored_runs = 0);

  // A section of a report, beginning with a blank line.
  std::string text() const;
  // Adds the field "code_coverage".
  void add_to(Json& report) const;
  // Throws as OutputFile does; the reports then do not name the file.
  void write_lcov();

 private:
  bool is_wanted() const { return !arguments_.first_given().empty(); }
  void note_unmeasured(const guest::CollectedBlocks& collected);

  CoverageArguments arguments_;
  std::vector<guest::BinaryPattern> patterns_;
  // It stays after finish(), because programs that are kept for reuse refer to it. Unlike a
  // unique_ptr, this pointer can be destroyed in a lean program, which lacks the destructor.
  std::shared_ptr<guest::BlockCollector> collector_;
  std::vector<guest::BinaryCoverage> binaries_;
  std::vector<std::string> notes_;  // sentences on what the figures leave out
  bool writes_lcov_ = false;
};

}  // namespace seedbed
