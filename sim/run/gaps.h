// Gaps: ways in which programs can pass without having been tested. A run warns of them, and a hunt
// of any length reports them. docs/reference/gaps.md describes each.
//
// Checks count signs. The signs of several runs add up, so one function judges a run and a hunt:
//
//   Tally signs{{gap_sign(GapSign::kTried, "write"), 12}};
//   gaps_in(scenario, {.signs = signs, .faults = result.faults});   // one of the kind kNeverOk
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/run/protocol.h"
#include "sim/run/scenario.pb.h"
#include "sim/run/verdict.h"

namespace seedbed {

// Stores keep these by their letters.
enum class GapSign : char {
  kTried = 't',         // operations of the kind `subject`
  kOk = 'o',            // those of them that ended ok
  kError = 'e',         // those that ended with the error `detail`
  kClientLeft = 'l',    // clients of the role `subject` that left before their final turns
  kOutsideData = 'd',   // `subject` read the file `detail`, which is not on its disk, after a crash
  kPrivateData = 'p',   // the same for a node that has no data directory
  kDueInSetup = 's',    // faults of the kind `subject` that were due before the set-up was over
  kSetupMs = 'm',       // the length of the set-up, once for each of those faults
  kTurnsTaken = 'n',    // normal turns that clients of the role `subject` took
  kTurnsSkipped = 'k',  // and those that they were too busy for
  kOmitted = 'x',       // runs of a varied workload that left out the operation `subject`
};

// The name of a sign in a Tally. Neither text may contain a tab.
std::string gap_sign(GapSign sign, std::string_view subject, std::string_view detail = {});

// The commonest of `texts`, with its count. Texts that differ only in numbers count as one.
std::pair<std::string, uint64_t> commonest_text(const Tally& texts);

struct GapEvidence {
  const Tally& signs;
  const Tally& faults;  // those that were asked for, and how often each fired
  uint64_t runs = 1;
};

// The gaps that the scenario does not declare. Empty for a scenario without programs.
std::vector<Gap> gaps_in(const run::Scenario& data, const GapEvidence& evidence);
// False for the kinds that a short hunt may have by chance, such as a probe that was not reached.
constexpr bool can_be_declared(Gap::Kind kind) { return kind <= Gap::Kind::kOutsideData; }
std::vector<std::string> sentences_of(const std::vector<Gap>& gaps);

// A sentence for each role whose clients skipped more than a third of their turns. That is no gap.
std::vector<std::string> busy_clients_in(const Tally& signs);
// The names of the operations that a varied workload left out.
std::vector<std::string> omitted_operations_in(const Tally& signs);

// Sets the gaps and warnings of a judged run. One that failed or was cut short gets none.
void warn_of_gaps(RunResult& result, const run::Scenario& data);

// True if `expect.gap` says that `fault` need not fire.
bool allows_silent_fault(const run::Scenario& data, std::string_view fault);
// True if `expect.gap` says that the file at `path` may lie outside of the simulated disk.
bool allows_outside_data(const run::Scenario& data, std::string_view path);

// The first mistake in `expect.gap`.
std::optional<Objection> objection_to_gaps(const run::Scenario& data);

}  // namespace seedbed
