#include "sim/explore/reproducer/replay/failure_identity.h"

#include <vector>

#include "sim/core/join.h"
#include "sim/os/secrets/secrets.h"
#include "sim/run/plan/subject.h"
#include "sim/run/roles/exec_scenario.h"

namespace seedbed {
namespace {

// The program has given it a name, which is that of the check.
bool is_named_assertion(const Diagnosis& diagnosis) {
  return diagnosis.cause == Cause::kAssertion || diagnosis.cause == Cause::kUnreachable;
}

// A site begins with its file. A test keeps its name if it moves to another one.
FailureIdentity without_file_of_test(FailureIdentity identity) {
  const size_t end = identity.site.find_first_of(":,");
  if (!identity.test.empty() && end != std::string::npos) identity.site.erase(0, end);
  return identity;
}

// Only the shrinker quietens sites, and it has tried the run without the remaining lines.
bool needed_its_faults(const Reproducer& reproducer) {
  const run::Script& script = reproducer.script;
  return script.fault_size() + script.choice_size() > 0 &&
         (!reproducer.passes_without.empty() || !script.quiet().empty());
}

}  // namespace

// A stored identity has its secrets masked.
FailureIdentity identity_of(const std::string& check, const Diagnosis& diagnosis) {
  const std::string file = diagnosis.place.substr(diagnosis.place.rfind('/') + 1);
  return {.check = check,
          .cause = diagnosis.cause,
          .role = masked(diagnosis.role),
          .process_end = diagnosis.process_end,
          .test = masked(diagnosis.test),
          .exception = masked(diagnosis.exception),
          .site = masked(is_named_assertion(diagnosis) ? file.substr(0, file.find(':'))
                                                       : diagnosis.site)};
}

std::string to_string(const FailureIdentity& identity) {
  std::vector<std::string> parts{identity.check};
  const auto add = [&](const char* label, const std::string& value) {
    if (!value.empty()) parts.push_back(label + value);
  };
  if (identity.cause != Cause::kCheck) parts.emplace_back(to_string(identity.cause));
  add("role ", identity.role);
  add("", identity.process_end);
  add("test ", identity.test);
  add("", identity.exception);
  add("at ", identity.site);
  return join_with(parts, ", ");
}

const Diagnosis* diagnosis_of_recorded_check(const RunResult& run, const Reproducer& reproducer) {
  if (run.reason_check == reproducer.check && verdict_name(run) == reproducer.verdict)
    return &run.diagnosis;
  for (const CheckResult& check : run.checks) {
    if (check.name == reproducer.check && to_string(check.status) == reproducer.verdict)
      return &check.contrast.diagnosis;
  }
  return nullptr;
}

bool has_recorded_identity(const Diagnosis& found, const Reproducer& reproducer) {
  if (!subject_of(reproducer.scenario).is_users_code) return true;
  const FailureIdentity then = identity_of(reproducer.check, reproducer.diagnosis);
  const FailureIdentity now = identity_of(reproducer.check, found);
  if (!then.process_end.empty()) return without_file_of_test(then) == without_file_of_test(now);

  // Only the end of a process has all fields. Of another failure, an empty one may be unknown.
  const auto fits = [](const std::string& recorded, const std::string& present) {
    return recorded.empty() || recorded == present;
  };
  const bool knows_cause = then.cause != Cause::kCheck && then.cause != Cause::kError;
  return (!knows_cause || then.cause == now.cause) && fits(then.role, now.role) &&
         fits(then.site, now.site);
}

bool fails_without_its_faults(Runner& runner, const Reproducer& reproducer, const RunResult& run) {
  const bool says_much =
      !reproducer.diagnosis.site.empty() || is_named_assertion(reproducer.diagnosis);
  // One assertion of a test catches many mistakes, and neither its site nor the trace shows which.
  const bool is_same = says_much || run.trace_hash == reproducer.trace_hash;
  if ((is_same && !is_of_exec(reproducer.scenario)) || !needed_its_faults(reproducer)) return false;
  Reproducer calm = reproducer;
  calm.script.clear_fault();
  calm.script.clear_choice();
  return shows(replay(runner, calm), reproducer);
}

}  // namespace seedbed
