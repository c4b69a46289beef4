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

enum class Gap::Kind : uint8_t {
  // Any run of programs can show these, and `expect.gap` can declare them:
  kNeverOk,      // no operation of the kind `subject` ended ok
  kClientLeft,   // a client of the role `subject` left before its final turns
  kNoFault,      // no fault fired, or none of the kind `subject` could
  kOutsideData,  // the role `subject` kept the file `place` outside of the simulated disk
  kNeverRead,    // a model has seen writes, and no operation that could contradict them
  // The controls of a hunt show these (sim/explore/controls), and they can be declared too:
  kUnnoticedRollback,  // acknowledged writes were thrown away, and no check objected
  kUnnoticedOutage,    // the clients could reach no server, and the run passed
  // Only a hunt shows these:
  kVerdict,      // no run ended with the verdict `subject`, or with any
  kProbe,        // no run reached the probe or goal `subject`
  kSilentFault,  // the fault `subject` is configured, and never fired
  kDrawnFault,   // swarms drew the fault `subject`, and it never fired
  kNotRun,       // seeds or shards were not run
};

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
  // The commands on which faults depend (sim/run/plan/fault_commands.cc):
  kCommandOk = 'L',      // runs in which the command `subject` succeeded
  kCommandFailed = 'M',  // the weight of its failures in the other runs
  // What became of recorded writes (sim/programs/checks/write_signs.cc):
  kWrites = 'W',           // acknowledged writes
  kReads = 'R',            // ok operations whose result could contradict a write
  kReadBack = 'B',         // writes that such an operation followed, with a fault in between
  kStoredBy = 'S',         // runs in which the role `subject` wrote to its disk after a write began
  kRolledBack = 'Y',       // acknowledged writes that a `restored_disk` destroyed
  kUnanswered = 'F',       // reads after it that did not end ok; `detail` is their commonest error
  kOkAfterRollback = 'A',  // ok operations that began after the last one
  kOkCutOff = 'C',         // ok operations of clients that could reach no server
  kBusyUntilMs = 'U',      // when `subject` began, from the origin; only after a `restored_disk`
};
// The subjects of kBusyUntilMs.
inline constexpr std::string_view kLastWrite = "the last write";
inline constexpr std::string_view kLastOperation = "the last operation";

// The name of a sign in a Tally. Neither text may contain a tab.
std::string gap_sign(GapSign sign, std::string_view subject, std::string_view detail = {});

// The sum of the counts of `sign`.
uint64_t count_of_sign(const Tally& signs, GapSign sign);
// The details of `sign` with their counts, for all subjects.
Tally details_of_sign(const Tally& signs, GapSign sign);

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
constexpr bool can_be_declared(Gap::Kind kind) { return kind < Gap::Kind::kVerdict; }
std::vector<std::string> sentences_of(const std::vector<Gap>& gaps);

// A sentence for each role whose clients skipped more than a third of their turns. That is no gap.
std::vector<std::string> busy_clients_in(const Tally& signs);
// The names of the operations that a varied workload left out.
std::vector<std::string> omitted_operations_in(const Tally& signs);

// Sets the gaps and warnings of a judged run. One that failed or was cut short gets none.
void warn_of_gaps(RunResult& result, const run::Scenario& data);

// True if `expect.gap` names `kind` without a subject.
bool declares_gap(const run::Scenario& data, Gap::Kind kind);
// True if `expect.gap` says that `fault` need not fire.
bool allows_silent_fault(const run::Scenario& data, std::string_view fault);
// True if `expect.gap` says that the file at `path` may lie outside of the simulated disk.
bool allows_outside_data(const run::Scenario& data, std::string_view path);

// The first mistake in `expect.gap`.
std::optional<Objection> objection_to_gaps(const run::Scenario& data);

}  // namespace seedbed
