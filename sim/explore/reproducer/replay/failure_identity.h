// FailureIdentity: what makes two failures the same one. Hunts group their findings by it, the
// shrinker keeps it, and replays compare it. See docs/reference/findings.md.
//
//   to_string(identity_of(result.reason_check, result.diagnosis))
//   // "Succeeds, exit, status 1, KeyError, at bank.py, pay: return accounts[name]"
#pragma once

#include <string>

#include "sim/explore/reproducer/reproducer.h"

namespace seedbed {

// The fields are those of Diagnosis. A failure of a built-in system has only its check.
struct FailureIdentity {
  std::string check;
  Cause cause = Cause::kCheck;
  std::string role = {};
  std::string process_end = {};
  std::string test = {};
  std::string exception = {};
  std::string site = {};

  bool operator==(const FailureIdentity&) const = default;
};

FailureIdentity identity_of(const std::string& check, const Diagnosis& diagnosis);
std::string to_string(const FailureIdentity& identity);

// The diagnosis of the reproducer's check if `run` ends that check with the recorded verdict, in
// whatever way. Otherwise null. It points into `run`.
const Diagnosis* diagnosis_of_recorded_check(const RunResult& run, const Reproducer& reproducer);

// True if `found` has the recorded identity, as far as the reproducer knows that.
bool has_recorded_identity(const Diagnosis& found, const Reproducer& reproducer);

// The second test, for a `run` that has the recorded identity. True if that identity says little,
// `run` is not the recorded run, the recorded failure needed its stalls or faults, and the programs
// now fail without them too. Blocks for one further run of `reproducer`, if it comes to that.
bool fails_without_its_faults(Runner& runner, const Reproducer& reproducer, const RunResult& run);

}  // namespace seedbed
