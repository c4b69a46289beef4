// The search for the failure of a flaky command: finds the lowest failing seed, shrinks its run,
// and tells a race from a tight timeout.
//
//   const CommandResult found = search_for_failure(scenario, {.hunt = {.seeds = 100}}, context);
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/driver/cycle.h"
#include "sim/driver/driver_context.h"
#include "sim/driver/flaky/observed_run.h"
#include "sim/driver/flaky/stall_analysis.h"
#include "sim/driver/outcome.h"
#include "sim/os/process/host/program_inputs.h"

namespace seedbed {

struct CommandResult {
  SearchOutcome outcome = SearchOutcome::kPass;
  std::string headline;            // may be empty
  std::optional<ObservedRun> run;  // that is shown
  std::optional<uint64_t> seed;    // of that run, before it was shrunk
  uint64_t runs = 1;
  std::vector<uint64_t> failing_seeds;
  std::string stalls_heading;       // empty: the text leaves the stalls out
  bool is_shrunk = false;           // no stall of `run` can be left out
  std::optional<FailureKind> kind;  // of a failure that was shrunk
  std::string evidence;             // of `kind`, as sentences
  uint64_t shortest_stall_us = 0;   // the longest of the shortened stalls; 0 if it is unknown
  std::vector<std::string> notes;
  std::string reproducer;             // a path
  std::string record_failure;         // the note that says why it could not be written
  std::string identity;               // of the failure, as failure_name_of() gives it
  int max_stall_ms = 0;               // with which the seed fails; 0: the scenario's own
  std::vector<CommandResult> others;  // the hunt's different failures
};

// Learns of the reproducers that a search writes. Any worker process may call it.
struct KeptFailures {
  // Removes a reproducer that has turned out to show no failure of its own. `file` may be empty.
  void withdraw(const std::string& file) const;

  // It is called again when a smaller run replaces the file.
  std::function<void(const std::string& test, const Reproducer& kept, const std::string& file)>
      on_kept = [](const auto&...) {};
  std::function<void(const std::string& file)> on_withdrawn = [](const auto&) {};
};

struct FailureSearchOptions {
  CampaignOptions hunt;      // the seeds, the workers and the limits
  bool keeps_going = false;  // after the first failing seed
  bool shrinks = true;
  bool seeks_others = true;
  ShrinkTime shrink_time = {};  // for each failure, with the experiments that tell its kind
  std::optional<std::string> record = {};  // the reproducer's path; none: a new temporary folder
  bool replaces_record = false;            // that file has an earlier run of this failure
  KeptFailures kept = {};
  std::string name = "exec";                             // of the test, for `kept`
  std::shared_ptr<const explore::TestBuild> build = {};  // for the reproducer; may be null
  // For the reproducer too: how rare the failure is, if another hunt has shown that, and the tests
  // that the command runs, unless the diagnosis of its failure can name the one that matters.
  uint64_t seeds_per_failure = 0;
  std::vector<std::string> tests = {};
  bool prints_ids = false;  // as in TestRunner
  RunDisplay display = {};
  guest::BlockWatcher* coverage = nullptr;  // of the seeds
};

// Blocks, and forks.
CommandResult search_for_failure(const Scenario& scenario, const FailureSearchOptions& options,
                                 const DriverContext& context);

// Blocks for one run. Writes the reproducer of a seed that has failed, as search_for_failure()
// would without shrinking. Returns its path; empty if the seed passes now, or if nothing can be
// written.
std::string keep_failing_seed(const Scenario& scenario, uint64_t seed,
                              const FailureSearchOptions& options, const DriverContext& context);

// Blocks. One run, without a search. `script` may be null.
CommandResult run_command_once(const Scenario& scenario, uint64_t seed, const run::Script* script,
                               const RunDisplay& display);

// So many different failures of one test are shrunk.
inline constexpr size_t kMaxExplainedFailures = 5;

// The failure's identity and its line, which is the same within one hunt.
std::string failure_name_of(const std::string& check, const Diagnosis& diagnosis);

// The max_stall_ms with which stalls rarely add up to a test's margin. 0 unless that is less than
// the limit of `scenario`.
int max_stall_below(uint64_t margin_us, Scenario scenario);
// The argument of --set.
std::string setting_of_max_stall(int max_stall_ms);

}  // namespace seedbed
