#include "sim/driver/replay/kept_result.h"

#include "sim/core/check.h"
#include "sim/driver/examples/trials.h"
#include "sim/driver/flaky/kept_failure.h"
#include "sim/explore/reproducer/replay/differences.h"
#include "sim/explore/reproducer/replay/failure_identity.h"
#include "sim/run/plan/subject.h"

namespace seedbed {
namespace {

// A bug that vanishes without an edit is not fixed: something else on this machine hides it.
void compare_with_recording(const PreparedReplay& ready, KeptResult& kept) {
  RegressionResult& result = kept.result;
  const trace::Manifest& manifest = ready.reproducer.manifest;
  const Differences found = manifest.kernel().empty()
                                ? Differences()
                                : differences_from(manifest, ready.present, result.run);
  kept.programs_changed = found.programs_changed || !ready.known_changes.empty();
  if (result.is_other_failure) {
    kept.differences = {
        "recorded: " + to_string(identity_of(ready.reproducer.check, ready.reproducer.diagnosis)),
        "now: " + to_string(identity_of(result.run.reason_check, result.run.diagnosis))};
  }
  if (!result.ok || kept.programs_changed || result.scenario_changed) return;
  result.what = found.likely.empty() ? "passes, but no input is known to have changed"
                                     : "passes, but no program is known to have changed";
  kept.differences = found.lines();
}

// `judge` sets the result.
KeptResult judge_prepared(const StoredReproducer& stored, const KeptOptions& options,
                          const DriverContext& context,
                          const std::function<void(PreparedReplay&, KeptResult&)>& judge) {
  const Scenario& recorded = stored.reproducer.scenario;
  KeptResult kept{.has_programs = subject_of(recorded).is_users_code && recorded.mutant.empty()};
  try {
    PreparedReplay ready = prepare_replay(stored, options.code, context);
    CHECK(ready.reproducer.bundle.empty());
    kept.remark = ready.remark;
    kept.restored = ready.restored;
    kept.has_other_programs = ready.has_other_programs;
    judge(ready, kept);
    kept.result.run.programs.reset();  // a caller keeps many results, and these logs are large
  } catch (const ConfigError& error) {
    kept.is_unusable = true;
    kept.result = {.what = std::string("cannot run: ") + error.what()};
  }
  return kept;
}

}  // namespace

KeptResult judge_kept(Runner& runner, const StoredReproducer& stored, const KeptOptions& options,
                      const DriverContext& context) {
  return judge_prepared(stored, options, context, [&](PreparedReplay& ready, KeptResult& kept) {
    // The example requests have failed in a search, which had removed the other clients.
    if (has_only_examples(ready.reproducer.scenario) && !has_only_examples(ready.present))
      ready.present = with_recorded_examples(ready.present, ready.reproducer.scenario);
    kept.result = check_regression(runner, ready.reproducer, ready.present,
                                   {.nearby = options.nearby,
                                    .revision = context.revision,
                                    .interrupted = context.interrupted});
    if (kept.has_programs) compare_with_recording(ready, kept);
  });
}

KeptResult judge_kept_command(const StoredReproducer& stored, const KeptOptions& options,
                              const DriverContext& context) {
  return judge_prepared(stored, options, context, [&](PreparedReplay& ready, KeptResult& kept) {
    kept.result =
        check_command_regression(ready.reproducer, ready.present, options.nearby, context);
    compare_with_recording(ready, kept);
  });
}

KeptResult judge_kept_trial(const StoredReproducer& stored, const KeptOptions& options,
                            const DriverContext& context) {
  return judge_prepared(stored, options, context, [&](PreparedReplay& ready, KeptResult& kept) {
    kept.result = check_trial_regression(ready.reproducer, ready.present, context);
    kept.programs_changed = !ready.known_changes.empty();
    // The search may have found the failure at another point, where the file does not look.
    kept.has_other_programs |= kept.result.run.trace_hash != ready.reproducer.trace_hash;
  });
}

}  // namespace seedbed
