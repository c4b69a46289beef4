// The checks of what programs record. docs/reference/workloads.md describes each.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "sim/programs/node/breakdown.h"
#include "sim/run/protocol.h"

namespace seedbed::programs {

// The limits that a run has for each program.
using LimitsOf = ChildLimits (*)(const Setup& setup);

// ProgramRuns: no node breaks down. A protocol may have a check of its own for malformed output.
enum class BadOutputIs { kReported, kLeftOut };
CheckSpec check_of_programs(const Dialect& dialect, BadOutputIs bad_output);

// The assertions, the scenario's `history` and its checkers. Of several that fail in a run, the
// first names the verdict. A checker has the time of a program's first step.
std::vector<CheckSpec> checks_of_records(LimitsOf limits);
// Exercised: the run did work, and something judged it. Only for a workload of the user's own.
// `has_other_judge` says whether a check of the protocol's own judges the run.
CheckSpec check_of_work(bool (*has_other_judge)(const Setup&) = nullptr);
// Gaps: collects the evidence of what a run has left untested (sim/run/gaps/gaps.h).
enum class HasDataDirectory { kNo, kYes };
CheckSpec check_of_gaps(HasDataDirectory has_data_directory);
// Progress, for a workload of the user's own.
std::unique_ptr<Checker> make_progress_check(const Setup& setup);

// True if `event` evaluates an `always`, or is about an `unreachable`.
bool is_invariant(const TraceEvent& event);

// The first mistake in the scenario's `history`.
std::optional<Objection> objection_to_history(const run::Scenario& data);

// The parts of checks_of_records(). The last two return null if the scenario does not ask for them.
std::unique_ptr<Checker> make_assertions_check(const Setup& setup);
std::unique_ptr<Checker> make_history_check(const Setup& setup);
std::unique_ptr<Checker> make_users_checks(const Setup& setup, LimitsOf limits);

}  // namespace seedbed::programs
