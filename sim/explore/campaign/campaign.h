// Campaign: many seeds of one or several scenarios, on all cores.
//
//   CampaignResult result = run_campaign({.scenarios = {scenario}, .seeds = 1000, .workers = 8});
//   for (const CampaignFinding& finding : result.findings) ...
//
// Seeds are run by worker processes, because the code under test may take its process down or never
// come back. A worker says which seed it runs before it runs it; one that dies or hangs turns that
// seed into a finding, and is replaced. What is found does not depend on how many workers there
// are.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/explore/campaign/check_counts.h"
#include "sim/explore/campaign/extremes.h"
#include "sim/explore/campaign/results.h"
#include "sim/explore/campaign/store.h"
#include "sim/run/scenario.h"

namespace seedbed {

struct CampaignResult;
enum class Strategy : uint8_t;

// What a finding names as its check if a run did not reach what its scenario asks for.
inline constexpr std::string_view kRequiredProbe = "required-probe";

struct CampaignOptions {
  std::vector<Scenario> scenarios;  // with mutants and changes
  uint64_t first_seed = 1;
  uint64_t seeds = 200;  // of each scenario
  uint32_t workers = 1;
  // No run begins later than that.
  std::optional<std::chrono::milliseconds> time;
  // A run hangs if it uses more processor time, with its programs; real time counts while they all
  // sleep. After 30 times as much real time, a run that is within this limit is inconclusive.
  std::chrono::milliseconds run_timeout = std::chrono::seconds(60);
  // A worker whose resident memory grows beyond that is ended, which is a finding. Bytes.
  uint64_t run_memory = uint64_t{2} << 30;
  // So many seeds in a thousand are run twice, and must give the same trace.
  uint32_t twice_permille = 10;
  // Take the extremes of every run.
  bool extremes = false;
  // End with the first finding.
  bool fail_fast = false;
  // End when all seeds up to the first that breaks one of these checks have been run; nothing else
  // ends the campaign then. Empty: run all seeds.
  std::vector<std::string> until_broken;
  // End when all seeds up to the first whose finding tells_of_a_bug() have been run.
  bool until_bug = false;
  // What is known from before, one for each scenario: those seeds are not run again, and count as
  // if they had been. Empty: nothing is.
  std::vector<Kept> kept;
  // Where results are kept as they come in; null: nowhere. Has joined these scenarios.
  Store* store = nullptr;
  // Asked several times a second; may be empty.
  std::function<bool()> interrupted;
  // Told several times a second how far it is; may be empty.
  std::function<void(const CampaignResult& so_far)> progress;
  // Who chooses the runs; by default each seed draws its own faults. With another explorer a seed
  // numbers a trial, and what is found depends on how the trials fall to the workers.
  Strategy explorer{};
  // Written into the reproducers of guided findings.
  std::string revision{};
  // No run begins after the workers have used this much processor time together. A check of
  // `until_broken` that breaks later does not count.
  std::optional<std::chrono::nanoseconds> core_time{};
  // False for a part of a hunt, which need not reach everything: `missing` then names no coverage.
  bool judge_coverage = true;
  // Run the first seed twice, unless `twice_permille` is 0. Of the shards of a hunt, one does.
  bool first_twice = true;
};

// Seeds in a row of which nothing is known although they were to be run: code under test has
// damaged what its worker told, or ended it between two runs.
struct LostSeeds {
  size_t scenario = 0;  // position in the campaign
  uint64_t first = 0;
  uint64_t last = 0;
};

// The run of a scenario in which clients got least done.
struct LeastServed {
  uint64_t ok = UINT64_MAX;  // operations
  uint64_t seed = 0;
  uint64_t planned = 0;  // operations that the scenario asked for with that seed
};

struct CampaignResult {
  uint64_t planned = 0;      // runs asked for
  uint64_t runs = 0;         // of those, that ended, in whatever way
  uint64_t runs_before = 0;  // of those, that were kept from before
  EndingCounts endings;      // of `runs`
  uint64_t nondeterministic = 0;
  uint64_t unexpected = 0;                // findings
  uint64_t inconclusive = 0;              // those of them whose only fault is to say nothing
  std::vector<CampaignFinding> findings;  // of `runs`: by seed, then by scenario
  // What all kept runs did together, of other seeds too; as in the options.
  std::vector<ScenarioTotals> scenarios;
  std::vector<LeastServed> least_served;  // of the runs of this hunt, by scenario
  // What the runs of each scenario have seen at most; empty if nobody asked for it.
  std::vector<Extremes> extremes;
  // What those should have seen, and did not: probes, and faults that were configured and never
  // fired. A sentence each. Only judged if the campaign came to its end.
  std::vector<std::string> missing;
  // Empty, or the campaign has failed, whatever else it says. Only judged if it came to its end.
  std::vector<LostSeeds> lost;
  // The first seed that broke one of `until_broken`.
  std::optional<uint64_t> first_broken;
  std::chrono::nanoseconds elapsed{};
  bool interrupted = false;
  std::string failure;        // why the campaign itself could not go on; as a rule empty
  std::string store_failure;  // why results could no longer be kept; as a rule empty
  // How the checks ended in `runs`, by scenario.
  std::vector<CheckCounts> checks;
  bool came_to_its_end = false;  // false: `missing` and `lost` were not judged
  // Processor time of the workers and their programs, with planning and confirming; up to the
  // report of `first_broken`, if there is one.
  std::chrono::nanoseconds core_time_spent{};
  std::vector<Gap> gaps{};  // `missing` as data

  // Appends to `gaps` and `missing`.
  void add_gap(Gap gap);
  // Over all scenarios.
  ScenarioTotals totals() const;
  double runs_per_core_second() const;
};

// Not if the run said nothing, or broke no promise but failed to reach what it should.
bool tells_of_a_bug(const CampaignFinding& finding);

// Forks; call it where no other thread runs. Results of workers come back through pipes; what code
// under test prints goes nowhere, but its last line ends up in the message of a crash.
CampaignResult run_campaign(const CampaignOptions& options);

// CampaignResult::gaps and CampaignResult::missing, of one scenario.
std::vector<Gap> gaps_in(const Scenario& scenario, const ScenarioTotals& totals);
std::vector<std::string> missing_in(const Scenario& scenario, const ScenarioTotals& totals);

}  // namespace seedbed
