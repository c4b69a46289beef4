#include "sim/driver/replay/reproduction.h"

#include <fmt/format.h>

#include "sim/driver/files/bundles.h"
#include "sim/driver/outcome.h"
#include "sim/explore/reproducer/regress.h"
#include "sim/explore/reproducer/replay/failure_identity.h"
#include "sim/explore/reproducer/replay/limit_endings.h"
#include "sim/explore/reproducer/replay/program_regression.h"
#include "sim/report/text.h"

namespace seedbed {
namespace {

// A changed program is no nondeterminism, so only a second replay can show that.
void compare_bytes_with_record(const Reproducer& reproducer, const RunResult& result,
                               Reproduction& found) {
  const ProgramOutput output = output_of_run(reproducer.scenario, result);
  found.bytes = compare_bytes(reproducer.output, output);
  if (!found.bytes.fails()) return;
  Runner runner;
  const RunResult again = replay(runner, reproducer);
  const ByteComparison with_replay =
      compare_bytes(output, output_of_run(reproducer.scenario, again));
  found.is_nondeterministic = with_replay.fails();
  if (found.is_nondeterministic) found.bytes = with_replay;
}

// What is not in the manifest. Returns true if the machine or the programs differ.
bool add_other_causes(const Reproducer& reproducer, const RunResult& result,
                      const DriverContext& context, Reproduction& found) {
  Differences& differences = found.differences;
  std::vector<std::string>& likely = differences.likely;
  if (!reproducer.bundle.empty()) {
    for (std::string& gap : gaps_of_bundle(reproducer.scenario)) likely.push_back(std::move(gap));
  }
  const bool is_other_revision = reproducer.revision != context.revision;
  if (is_other_revision) {
    likely.insert(likely.begin(),
                  fmt::format("it was recorded with revision {} of Seedbed", reproducer.revision));
  }
  if (likely.empty() && !reproducer.is_edited) {
    if (std::string doubt = doubt_about_rdrand(reproducer.scenario, result); !doubt.empty())
      (found.is_nondeterministic || differences.is_empty() ? likely : differences.possible)
          .push_back(std::move(doubt));
  }
  const bool has_manifest = !reproducer.manifest.kernel().empty();
  const bool inputs_differ =
      is_other_revision || (has_manifest ? !differences.is_empty() : differences.programs_changed);
  if (reproducer.is_edited) likely.insert(likely.begin(), "the reproducer has been edited");
  if (!has_manifest && !differences.programs_changed)
    differences.possible.emplace_back("the reproducer has no manifest to compare with");
  return inputs_differ;
}

void search_nearby(const Reproducer& reproducer, const DriverContext& context,
                   Reproduction& found) {
  context.announce("the recorded schedule has lost its failure; trying those near it");
  Runner runner;
  RegressionResult result =
      check_regression(runner, reproducer, reproducer.scenario, {.revision = context.revision});
  found.nearby_runs = result.nearby_runs;
  if (!result.failing || result.is_other_failure) return;
  found.outcome = Reproduction::Outcome::kSameFailure;
  found.has_moved_stalls = result.has_moved_stalls;
  found.nearby = std::move(result.failing);
}

// Sets the outcome of a run that is not the recorded one.
void compare_failures(const Reproducer& reproducer, const RunResult& result, Reproduction& found) {
  using enum Reproduction::Outcome;
  if (!found.was_failure || classify(result.verdict) != SearchOutcome::kFinding) {
    found.outcome = verdict_name(result) == reproducer.verdict ? kSameFailure : kNotReproduced;
    return;
  }
  if (!shows_recorded_bug(result, reproducer)) {
    found.other_failure = fmt::format(
        "{} (recorded: {})", to_string(identity_of(result.reason_check, result.diagnosis)),
        to_string(identity_of(reproducer.check, reproducer.diagnosis)));
  } else if (Runner runner;
             !reproducer.is_edited && fails_without_its_faults(runner, reproducer, result)) {
    found.other_failure = "also without the stalls and faults that the recorded failure needed";
  }
  found.outcome = found.other_failure.empty() ? kSameFailure : kOtherFailure;
}

// A file that a bundle does not know counts as absent, which may make any program fail.
void withdraw_if_bundle_is_short(const Reproducer& reproducer, RunResult& result,
                                 Reproduction& found) {
  const bool is_other_failure = found.outcome == Reproduction::Outcome::kOtherFailure;
  if (reproducer.bundle.empty() ||
      (!is_other_failure && result.verdict != Verdict::kInconclusive) ||
      gaps_of_bundle(reproducer.scenario).empty())
    return;
  found.bundle_is_short = true;
  if (!is_other_failure) return;
  found.outcome = Reproduction::Outcome::kNotReproduced;
  result.verdict = Verdict::kInconclusive;
  result.reason = "a program looked for files that the bundle lacks, and then " + result.reason;
}

}  // namespace

std::string Reproduction::sentence() const {
  if (!has_record) return "the file has no `verdict`, so there is no recorded run to compare with";
  if (is_nondeterministic) return "NONDETERMINISM, as two replays differ: " + bytes.difference;
  if (outcome == Outcome::kSameRun)
    return bytes.difference.empty() ? "the same run, event by event" : "the same events";
  if (outcome == Outcome::kOtherFailure) return "it fails in another way: " + other_failure;
  if (outcome == Outcome::kNotReproduced) {
    if (!was_failure) return "another run than was recorded, with another verdict";
    return fmt::format("the failure was not reproduced by the recorded schedule{}",
                       nearby_runs == 0 ? "" : fmt::format(", nor by {} near it", nearby_runs));
  }
  const std::string how =
      bytes.fails()      ? ": " + bytes.difference
      : has_moved_stalls ? ", after its stalls were moved to the same lines of the new build"
      : nearby           ? fmt::format(", in schedule {} near the recorded one", nearby_runs)
                         : "";
  return fmt::format("another run with the same {}{}", was_failure ? "failure" : "verdict", how);
}

std::vector<std::string> Reproduction::causes() const {
  if (!has_record) return {};
  if (outcome != Outcome::kSameRun) return differences.lines();
  return differences.programs_changed ? Differences{.likely = differences.likely}.lines()
                                      : std::vector<std::string>();
}

Reproduction assess_replay(const Reproducer& reproducer, RunResult& result,
                           const std::vector<std::string>& known_changes,
                           const DriverContext& context) {
  Reproduction found{.has_record = !reproducer.verdict.empty(),
                     .was_failure = reproducer.verdict != to_string(Verdict::kPass) &&
                                    reproducer.verdict != to_string(Verdict::kInconclusive)};
  Differences& differences = found.differences;
  if (!reproducer.manifest.kernel().empty())
    differences = differences_from(reproducer.manifest, reproducer.scenario, result);
  differences.likely.insert(differences.likely.begin(), known_changes.begin(), known_changes.end());
  differences.programs_changed |= !known_changes.empty();
  if (result.trace_hash == reproducer.trace_hash) {
    compare_bytes_with_record(reproducer, result, found);
    if (!found.bytes.fails() && shows(result, reproducer)) return found;
  }
  compare_failures(reproducer, result, found);
  const bool is_shown = found.outcome == Reproduction::Outcome::kSameFailure;
  const bool inputs_differ = add_other_causes(reproducer, result, context, found);
  // A user who has edited a reproducer wants to see the edited run, so no other is tried.
  if (!is_shown && found.has_record && found.was_failure && inputs_differ &&
      !reproducer.is_edited && !found.is_nondeterministic && !was_starved(result) &&
      reproducer.scenario.mutant.empty())
    search_nearby(reproducer, context, found);
  withdraw_if_bundle_is_short(reproducer, result, found);
  return found;
}

}  // namespace seedbed
