// What runs of a campaign leave behind: one run, what was not as expected, and sums.
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "sim/explore/campaign/discovery.h"
#include "sim/explore/campaign/ending.h"
#include "sim/explore/campaign/seed_set.h"
#include "sim/run/scenario.h"

namespace seedbed {

// A run that was not as expected.
struct CampaignFinding {
  size_t scenario = 0;  // position in the campaign
  uint64_t seed = 0;
  std::string verdict;  // an ending, or "nondeterminism"
  std::string check;    // who noticed, if there is somebody
  std::string message;  // one sentence
  // The kinds of faults that fired, sorted and separated by commas. Empty if none did, or if the
  // worker died before it could tell.
  std::string shape;
  std::vector<std::string> broken;  // every check that saw a violation
  // An explorer chose the run. `seed` then only numbers the trial, and does not reproduce it.
  bool guided = false;
  // Of a guided finding, as text. A campaign's result has it only for the finding with the lowest
  // seed of each scenario, verdict and check.
  std::string reproducer{};
  // Set by the program that reports the finding: a file that shows the same verdict and check.
  std::string reproducer_file{};
  Diagnosis diagnosis{};  // of `message`
  // It is that of the hunt's calm run, which has no faults. If `reproducer` is not empty, the seed
  // alone gives another run.
  bool calm = false;
  // The reproducer of a seed of programs that was run twice, which spares a third run.
  // Or that of an explorer's trial, once `reproducer` has been shrunk.
  std::string recording{};
  // Of example requests: no user can see the difference, so it is reported after the others.
  bool is_only_in_rows = false;
};

// One run of a campaign.
struct RunRecord {
  size_t scenario = 0;  // position in the campaign
  uint64_t seed = 0;
  Ending ending{};
  uint64_t events = 0;
  std::chrono::nanoseconds core_time{};
  bool run_twice = false;
  Tally faults;  // those that it asked for, also if they never fired
  Tally probes;
  std::vector<CampaignFinding> findings;
  Tally looked;               // how much each check looked at
  std::string check_summary;  // from summarise_checks(); empty if the run took its worker along
  std::string strategy{};     // that chose the run; empty in a uniform hunt
  std::vector<uint64_t> features{};  // see discovery.h
  Tally gap_signs{};                 // see sim/run/gaps/gaps.h
};

// What all runs of one scenario did together.
struct ScenarioTotals {
  EndingCounts endings;
  uint64_t run_twice = 0;
  uint64_t events = 0;
  std::chrono::nanoseconds core_time{};
  Tally faults;      // how often each fired
  Tally fault_runs;  // how many runs asked for it, or saw it fire
  Tally probes;
  Tally looked;  // how much each check looked at; stores of earlier releases do not know
  // Of a guided hunt, by strategy.
  Tally strategy_runs{};
  Tally strategy_core_ns{};
  Tally strategy_findings{};  // runs that had one
  FeatureCounts features{};   // add() leaves it alone
  // Runs of overlapping stores that count in `endings`, and whose sums could not be added (kept.h).
  uint64_t runs_not_summed = 0;
  Tally gap_signs{};  // see sim/run/gaps/gaps.h

  uint64_t runs() const { return endings.total(); }
  // Without the guided trials that showed nothing.
  uint64_t judged_runs() const { return runs() - endings[Ending::kExplored]; }
  void add(const RunRecord& run);
};

// Sums that cannot be divided among their seeds.
struct SummedRuns {
  SeedSet seeds;
  ScenarioTotals sums;  // without endings and features
};

// What a store knows of a scenario from hunts before.
struct Kept {
  SeedSet seeds;                              // that were run
  std::array<SeedSet, kEndings> by_ending{};  // the same, by how they ended
  ScenarioTotals totals;
  std::vector<CampaignFinding> findings;  // by seed; `scenario` is the position in the campaign
  // Seeds that a hunt began and never ended, because it died itself. Nobody has run them since.
  std::vector<uint64_t> unfinished;
  // The seeds by RunRecord::check_summary. Lacks those that releases up to 3b3874d2 ran.
  std::map<std::string, SeedSet> by_check_summary;
  std::vector<SummedRuns> parts{};   // what the sums of `totals` are made of
  std::set<std::string> controls{};  // serialized records of calm runs and controls
};

// Adds `count` to the entry of that name, which is made at the end if there is none.
void add_to(Tally& tally, std::string_view name, uint64_t count);

// "crash,message_loss": the names of what is not 0, sorted.
std::string shape_of_faults(const Tally& faults);

}  // namespace seedbed
