// Gaps: ways in which programs can pass without having been tested. A run warns of them, and a hunt
// of any length reports them. docs/reference/gaps.md describes each.
//
// Checks count signs. The signs of several runs add up, so one function judges a run and a hunt:
//
//   Tally signs{{gap_sign(GapSign::kTried, "write"), 12}};
//   gaps_in(scenario, {.signs = signs, .faults = result.faults});   // one of the kind kNeverOk
#pragma once

#include <cstdint>
#include <map>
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
  // These follow from the evidence (plan/test_evidence.h):
  kNoContact,     // no client exchanged data with a server
  kStrayFaults,   // the doses can strike nothing that the clients use
  kKeepsExiting,  // the servers of the role `subject` fail again and again, and never serve
  kUnknownHost,   // the name `subject` did not resolve
  kEmptyLog,      // only patterns judge, and the role `subject`, or each server, logged nothing
  kEmptyTables,   // only queries judge, and the tables of the query `subject` never had a row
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
  // The commands on which faults depend (sim/run/gaps/fault_commands.cc):
  kCommandOk = 'L',      // runs in which the command `subject` succeeded
  kCommandFailed = 'M',  // the weight of its failures in the other runs
  // The evidence about a node, which is the `detail`. Its role is the `subject`:
  kServer = 'v',       // runs in which it was a server
  kClient = 'c',       // or a client
  kStruck = 'f',       // faults that struck it; their kind follows the node after a space
  kListens = 'h',      // runs in which it listened on a port
  kConnections = 'a',  // that it accepted from other nodes
  kMessages = 'b',     // that it received as datagrams, or on stdin
  kExits = 'z',        // of its program, by itself
  kLogLines = 'g',     // that its programs printed
  // Further evidence. Unless a comment says otherwise, these count runs:
  kHasMachines = 'w',   // in which listening, exits, logs and names were counted
  kSentTo = 'j',        // the role `subject` sent anything to the role `detail`
  kJudgedRole = 'r',    // a check sees the records, the log or the tables of the role `subject`
  kContact = '0',       // a client exchanged data with a server
  kContactDue = '1',    // the programs were made for that
  kRefused = '2',       // the address `detail` refused clients, and served none
  kExitLoop = '3',      // nodes of the role `subject` that only ever failed, at last with `detail`
  kUnknown = 'u',       // operations that ended unknown
  kUnknownError = 'y',  // those of them that had the commonest error of their run, `detail`
  kUnresolved = '4',    // failed look-ups of the name `subject` by the role `detail`
  kNeededName = '5',    // those of the name `subject` were no routine of a start
  kOtherInvariant = 'i',  // something else than patterns and queries judged
  kSearchedLog = '6',     // a pattern searched the log of the role `subject`, or all logs
  kSearchedNotes = '7',   // a pattern is about the notes that Seedbed adds to logs
  kQuery = 'q',           // the scenario has the query `subject`
  kBlindQuery = '8',      // it filters the tables `detail`, which never had a row
  kSeeingQuery = '9',     // its tables were examined, and that was not so
  kEmptyTable = '-',      // a query read the table `subject`, and it had no rows
  kFilledTable = '+',     // or it had some
  // Doubts, which are no gaps (sim/programs/checks/doubts.h). The `subject` is a sentence:
  kDoubtedRun = 'N',  // runs that were examined for doubts
  kDoubt = 'D',       // it stands if all of those runs had it
  kNearMatch = 'X',   // it stands if any run had it
  // What a kind of bug needs in order to show (sim/programs/checks/situations.h):
  kSurveyedRun = 'V',  // runs that were examined for that
  kNoChance = 'Z',     // those that lacked it; the `subject` is a phrase
  kSeparatedMs = 'P',  // runs whose longest partition between asked servers lasted `subject` ms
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

// With this among a scenario's settings, its checkers get forged records instead of the true ones.
inline constexpr std::string_view kForgerySetting = "seedbed.forgery";

// The name of a sign in a Tally. Neither text may contain a tab.
std::string gap_sign(GapSign sign, std::string_view subject, std::string_view detail = {});

// The sum of the counts of `sign`.
uint64_t count_of_sign(const Tally& signs, GapSign sign);

// The signs of a Tally, for looking them up. Subjects and details are in alphabetical order.
class SignTable {
 public:
  explicit SignTable(const Tally& signs);

  std::vector<std::string> subjects(GapSign sign) const;
  Tally details(GapSign sign, const std::string& subject) const;
  // The sum of all counts of `sign`, of those with `subject`, and of those with `detail` too.
  uint64_t count(GapSign sign) const;
  uint64_t count(GapSign sign, const std::string& subject) const;
  uint64_t count(GapSign sign, const std::string& subject, const std::string& detail) const;

 private:
  using Details = std::map<std::string, uint64_t>;
  const Details& find(GapSign sign, const std::string& subject) const;

  std::map<std::pair<GapSign, std::string>, Details> counts_;
};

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
