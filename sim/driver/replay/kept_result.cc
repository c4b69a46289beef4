#include "sim/driver/replay/kept_result.h"

#include <fmt/format.h>

#include <functional>
#include <optional>
#include <utility>

#include "sim/core/check.h"
#include "sim/driver/examples/trials.h"
#include "sim/driver/flaky/kept_failure.h"
#include "sim/driver/replay/present_scenario.h"
#include "sim/explore/reproducer/replay/differences.h"
#include "sim/explore/reproducer/replay/failure_identity.h"
#include "sim/run/plan/subject.h"

namespace seedbed {
namespace {

// How one kind of reproducer is judged.
struct KeptRule {
  // Runs the reproducer's schedule, and its variants, in the scenario.
  std::function<RegressionResult(const Reproducer&, const Scenario&)> check;
  // A run that has read the programs' files. Empty: that of `check` has.
  std::function<RunResult(const Reproducer&)> run_for_manifest = {};
};

class KeptJudgement {
 public:
  KeptJudgement(const PreparedReplay& ready, const KeptRule& rule, const DriverContext& context,
                KeptResult& kept)
      : ready_(ready),
        recorded_(ready.reproducer),
        rule_(rule),
        context_(context),
        kept_(kept),
        result_(kept.result) {}

  void judge() {
    result_ = rule_.check(recorded_, ready_.present);
    if (!kept_.has_programs) return;
    const ScenarioEdit edit = result_.scenario_changed
                                  ? edit_of_scenario(recorded_, ready_.present, context_)
                                  : ScenarioEdit::kNone;
    const bool may_be_hidden = result_.scenario_changed && edit != ScenarioEdit::kEdited;
    kept_.has_other_defaults = result_.scenario_changed && edit == ScenarioEdit::kNone;
    kept_.may_have_other_defaults = edit == ScenarioEdit::kUnknown;
    result_.scenario_changed &= !kept_.has_other_defaults;

    std::optional<RegressionResult> in_recorded;
    if (result_.ok && may_be_hidden) in_recorded = check_recorded_scenario();
    const bool has_run_recorded = in_recorded.has_value();
    const Differences found = has_run_recorded
                                  ? differences_in(recorded_.scenario, in_recorded->run)
                                  : differences_in(ready_.present, result_.run);
    kept_.programs_changed = found.programs_changed || !ready_.known_changes.empty();
    if (result_.is_other_failure) describe_other_failure();
    if (has_run_recorded && in_recorded->failing && !in_recorded->is_other_failure) {
      judge_hidden_failure(edit, std::move(*in_recorded));
    } else if (result_.ok && !kept_.programs_changed && edit != ScenarioEdit::kEdited &&
               !recorded_.is_renewed) {
      judge_unexplained_pass(found);
    }
  }

 private:
  // A fix may have removed a program that the recorded scenario runs.
  std::optional<RegressionResult> check_recorded_scenario() const try {
    return rule_.check(recorded_, recorded_.scenario);
  } catch (const ConfigError&) {
    return std::nullopt;
  }

  bool has_manifest() const { return !recorded_.manifest.kernel().empty(); }

  Differences differences_in(const Scenario& scenario, const RunResult& run) const {
    if (!has_manifest()) return {};
    if (!rule_.run_for_manifest) return differences_from(recorded_.manifest, scenario, run);
    if (!result_.ok) return {};  // only a pass is worth a further run
    return differences_from(recorded_.manifest, recorded_.scenario,
                            rule_.run_for_manifest(recorded_));
  }

  void describe_other_failure() {
    kept_.differences = {
        "recorded: " + to_string(identity_of(recorded_.check, recorded_.diagnosis)),
        "now: " + to_string(identity_of(result_.run.reason_check, result_.run.diagnosis))};
  }

  // The present scenario passes, and the recorded one still has the failure.
  void judge_hidden_failure(ScenarioEdit edit, RegressionResult in_recorded) {
    if (edit == ScenarioEdit::kUnknown) {
      kept_.differences = {
          "the fix may be in your scenario, or a new default of Seedbed may hide the bug",
          "with the recorded scenario, it " + in_recorded.what};
      return leave_undecided(
          "passes with the present scenario, but still fails with the recorded one");
    }
    result_ = std::move(in_recorded);
    kept_.has_other_defaults = false;  // this result is that of the recorded scenario
    kept_.differences = {
        "your scenario is the same, and passes only because Seedbed now has other defaults"};
  }

  // A bug that vanishes without an edit is not fixed: something else hides it.
  void judge_unexplained_pass(const Differences& found) {
    kept_.differences = found.lines();
    if (has_manifest() && found.likely.empty() && !is_of_this_seedbed(recorded_, context_)) {
      return leave_undecided(fmt::format(
          "has lost its failure: the programs are the same, but revision {} of Seedbed recorded it",
          recorded_.revision));
    }
    result_.what = found.likely.empty() ? "passes, but no input is known to have changed"
                                        : "passes, but no program is known to have changed";
  }

  void leave_undecided(std::string what) {
    result_.ok = false;
    result_.inconclusive = true;
    result_.needs_renewal = true;
    result_.what = std::move(what);
    result_.gaps.clear();
    kept_.is_undecided_after_upgrade = true;
  }

  const PreparedReplay& ready_;
  const Reproducer& recorded_;
  const KeptRule& rule_;
  const DriverContext& context_;
  KeptResult& kept_;
  RegressionResult& result_;
};

KeptResult judge_by_rule(const StoredReproducer& stored, const KeptOptions& options,
                         const DriverContext& context, const KeptRule& rule) {
  const Scenario& recorded = stored.reproducer.scenario;
  KeptResult kept{.has_programs = subject_of(recorded).is_users_code && recorded.mutant.empty()};
  try {
    PreparedReplay ready = prepare_replay(stored, options.code, context);
    CHECK(ready.reproducer.bundle.empty());
    kept.remark = ready.remark;
    kept.restored = ready.restored;
    kept.has_other_programs = ready.has_other_programs;
    // The example requests have failed in a search, which had removed the other clients.
    if (has_only_examples(recorded) && !has_trial(recorded) && !has_only_examples(ready.present))
      ready.present = with_recorded_examples(ready.present, ready.reproducer.scenario);
    KeptJudgement(ready, rule, context, kept).judge();
    // A search may have found the failure at another point, where the file does not look.
    kept.has_other_programs |=
        has_trial(recorded) && kept.result.run.trace_hash != ready.reproducer.trace_hash;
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
  const auto check = [&](const Reproducer& recorded, const Scenario& scenario) {
    return check_regression(runner, recorded, scenario,
                            {.nearby = options.nearby,
                             .revision = context.revision,
                             .interrupted = context.interrupted});
  };
  return judge_by_rule(stored, options, context, {check});
}

KeptResult judge_kept_command(const StoredReproducer& stored, const KeptOptions& options,
                              const DriverContext& context) {
  const auto check = [&](const Reproducer& recorded, const Scenario& scenario) {
    return check_command_regression(recorded, scenario, options.nearby, context);
  };
  return judge_by_rule(stored, options, context, {check});
}

// A search runs its trials in workers, which keep no log of the files that programs read.
KeptResult judge_kept_trial(const StoredReproducer& stored, const KeptOptions& options,
                            const DriverContext& context) {
  const auto check = [&](const Reproducer& recorded, const Scenario& scenario) {
    return check_trial_regression(recorded, scenario, context);
  };
  const auto run_once = [](const Reproducer& recorded) {
    Runner runner;
    return replay(runner, recorded);
  };
  return judge_by_rule(stored, options, context, {check, run_once});
}

}  // namespace seedbed
