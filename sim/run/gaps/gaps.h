// Gaps: ways in which programs can pass without having been tested. A run warns of them, and a hunt
// of any length reports them. docs/reference/gaps.md describes each.
//
// Checks collect evidence, whose stored form is `gap_signs` (sim/run/evidence/evidence_codec.h).
// The evidence of several runs adds up, so one function judges a run and a hunt:
//
//   RunEvidence evidence;
//   evidence.operations["write"].tried = 12;
//   gaps_in(scenario, {.counts = evidence, .faults = result.faults});   // one of the kind kNeverOk
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/run/evidence/run_evidence.h"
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
  // These follow from the evidence (test_evidence.h):
  kNoContact,      // no client exchanged data with a server
  kStrayFaults,    // the doses can strike nothing that the clients use
  kKeepsExiting,   // the servers of the role `subject` fail again and again, and never serve
  kUnknownHost,    // the name `subject` did not resolve
  kEmptyLog,       // only patterns judge, and the role `subject`, or each server, logged nothing
  kEmptyTables,    // only queries judge, and the tables of the query `subject` never had a row
  kNoFailover,     // faults struck the leader of the role `subject`, and it never changed
  kUnknownLeader,  // faults spared some servers of the role `subject`, and none is known to lead
  kOnlyHealth,     // no client ran, and nothing but health was checked
  // The controls of a hunt show these (sim/explore/controls), and they can be declared too:
  kUnnoticedRollback,  // acknowledged writes were thrown away, and no check objected
  kUnnoticedOutage,    // the clients could reach no server, and the run passed
  // A search among example requests shows these, and they can be declared too:
  kNoTrial,           // no requests were overlapped or cut short
  kUnnoticedEffect,   // the comparison cannot see what the request `subject`, or any, has changed
  kUnrepeatedTrial,   // a trial failed from a snapshot, and not from the start
  kUnsentRequest,     // the request at the place `subject` of a file could not be sent
  kUnreadRows,        // the table or database `subject` could not be read
  kLongReply,         // only the beginning of the reply to the read `subject` was compared
  kUnjudgedTrial,     // a trial of the requests `subject` came to no verdict
  kUnfinishedSearch,  // the time ran out before all requests were tried
  kUncutService,      // the role `subject` works for a request, and no trial could cut that work
  // Only a hunt shows these:
  kVerdict,      // no run ended with the verdict `subject`, or with any
  kProbe,        // no run reached the probe or goal `subject`
  kSilentFault,  // the fault `subject` is configured, and never fired
  kDrawnFault,   // swarms drew the fault `subject`, and it never fired
  kNotRun,       // seeds or shards were not run
};

// With this among a scenario's settings, its checkers get forged records instead of the true ones.
inline constexpr std::string_view kForgerySetting = "seedbed.forgery";

// The commonest of `texts`, with its count. Texts that differ only in numbers count as one.
std::pair<std::string, uint64_t> commonest_text(const TextCounts& texts);

struct GapEvidence {
  RunEvidence counts;
  const Tally& faults;  // those that were asked for, and how often each fired
  uint64_t runs = 1;
};

// The gaps that the scenario does not declare. Empty for a scenario without programs.
std::vector<Gap> gaps_in(const run::Scenario& data, const GapEvidence& evidence);
// False for the kinds that a short hunt may have by chance, such as a probe that was not reached.
constexpr bool can_be_declared(Gap::Kind kind) { return kind < Gap::Kind::kVerdict; }
std::vector<std::string> sentences_of(const std::vector<Gap>& gaps);

// A sentence for each role whose clients skipped more than a third of their turns. That is no gap.
std::vector<std::string> busy_clients_in(const RunEvidence& evidence);

// Sets the gaps and warnings of a judged run. One that failed or was cut short gets none.
void warn_of_gaps(RunResult& result, const run::Scenario& data);

// Nothing if no kind has that name.
std::optional<Gap::Kind> gap_kind_named(std::string_view name);
// Adds to the remedy the line that declares `gap`. It is valid in a scenario and in a Compose file.
Gap with_way_to_declare(Gap gap);

// True if `expect.gap` names the kind of `gap`, alone or with its subject.
bool declares_gap(const run::Scenario& data, const Gap& gap);
// True if `expect.gap` names `kind` without a subject.
bool declares_gap(const run::Scenario& data, Gap::Kind kind);
// True if `expect.gap` says that `fault` need not fire.
bool allows_silent_fault(const run::Scenario& data, std::string_view fault);
// True if `expect.gap` says that the file at `path` may lie outside of the simulated disk.
bool allows_outside_data(const run::Scenario& data, std::string_view path);

// The first mistake in `expect.gap`.
std::optional<Objection> objection_to_gaps(const run::Scenario& data);

}  // namespace seedbed
