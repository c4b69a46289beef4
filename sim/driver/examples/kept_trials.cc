// Shrinks the reproducers of trials, and judges the present code by them.
#include <fmt/format.h>

#include <utility>

#include "sim/core/check.h"
#include "sim/core/join.h"
#include "sim/driver/examples/search_worker.h"
#include "sim/driver/examples/trials.h"
#include "sim/explore/campaign/ending.h"
#include "sim/programs/plan/program_plan.h"
#include "sim/programs/requests/example_scenario.h"
#include "sim/programs/requests/present_requests.h"
#include "sim/run/assignment.h"

namespace seedbed {
namespace {

bool shows_same_check(const Reproducer& found, const Reproducer& kept) {
  return found.check == kept.check && found.verdict == kept.verdict;
}

// The parts of the recorded run's result that the reports of `regress` and `test` read.
RunResult result_in_reproducer(const Reproducer& recorded) {
  RunResult run;
  run.scenario = recorded.scenario.name;
  run.seed = recorded.seed;
  const Ending ending = *ending_named(recorded.verdict);
  run.verdict = ending < Ending::kCrash ? static_cast<Verdict>(ending) : Verdict::kViolation;
  run.reason_check = recorded.check;
  run.reason = recorded.message;
  run.diagnosis = recorded.diagnosis;
  run.trace_hash = recorded.trace_hash;
  return run;
}

void note_failing_trial(Reproducer failing, const Reproducer& kept, RegressionResult& result) {
  result.run = result_in_reproducer(failing);
  result.is_other_failure = !shows_same_check(failing, kept);
  result.what =
      fmt::format("{}: {} {}: {}", result.is_other_failure ? "fails in another way" : "is back",
                  failing.verdict, failing.check, failing.message);
  failing.about = fmt::format("{}: {}", failing.check, failing.message);
  failing.origin = kept.origin;
  result.failing = std::move(failing);
}

// Why a search without a finding does not show that the bug is fixed. Empty if it does.
std::string why_trial_is_undecided(const WatchedSearch& search) {
  const examples::Summary& summary = search.summary;
  if (!search.failure.empty()) return "its requests could not be tried: " + search.failure;
  if (!summary.never_succeeded().empty()) {
    return "its requests no longer succeed, so the trials show nothing: " +
           join_with(summary.never_succeeded(), "; ");
  }
  if (!summary.gap().empty()) return summary.gap(0).cause();
  if (summary.is_complete()) return "";
  return "not all trials of its requests could be made" +
         (summary.note().empty() ? "" : ": " + join_with(summary.note(), "; "));
}

RegressionResult try_requests(const Reproducer& kept, const Scenario& present,
                              const DriverContext& context) {
  RegressionResult result;
  result.scenario_changed = !is_recorded_from(kept, present);
  SearchJob job{.scenario = with_recorded_examples(resolve(present, kept.seed), kept.scenario),
                .seed = kept.seed,
                .search = examples::search_again};
  std::string doubt;
  job.goes_on = [&](const WatchedSearch&) { return !result.failing || result.is_other_failure; };
  job.on_finding = [&](const Scenario& found, const WatchedSearch&) {
    RecordedTrial run = record_from_start(found, job, context);
    if (!run.reproducer || run.reproducer->verdict == to_string(Verdict::kPass)) {
      doubt = "a trial of its requests failed, but not in a run from the start";
    } else if (run.reproducer->verdict == to_string(Verdict::kInconclusive)) {
      doubt = run.reproducer->message;
    } else if (!result.failing ||
               (result.is_other_failure && shows_same_check(*run.reproducer, kept))) {
      note_failing_trial(std::move(*run.reproducer), kept, result);
    }
  };
  const WatchedSearch search = watch_search(job, context);
  if (result.failing) {
    if (result.scenario_changed) note_origin(result.failing->origin, present);
    return result;
  }
  if (context.interrupted()) doubt = "was interrupted";
  if (doubt.empty()) doubt = why_trial_is_undecided(search);
  result.ok = doubt.empty();
  result.inconclusive = !result.ok;
  result.needs_renewal = !search.summary.never_succeeded().empty();
  result.what = result.ok ? "stays fixed" : doubt;
  if (!result.ok) return result;
  result.run.verdict = Verdict::kPass;
  result.gaps = {search.summary.note().begin(), search.summary.note().end()};
  return result;
}

// Nothing unless the user has changed the route or the fields of one of the trial's requests.
std::optional<Reproducer> with_edited_requests(Reproducer kept, const Scenario& present) try {
  if (renew_trial(kept.scenario, resolve(present, kept.seed)).empty()) return std::nullopt;
  return kept;
} catch (const ConfigError&) {
  return std::nullopt;  // a tested request is no example any more, but it still works
}

}  // namespace

Shrunk shrink_requests(const Reproducer& whole, const ShrinkOptions& options,
                       const DriverContext& context) {
  const auto begin = std::chrono::steady_clock::now();
  Shrunk shrunk{.best = whole};
  std::optional<Scenario> smallest;
  SearchJob job{.scenario = whole.scenario, .seed = whole.seed, .search = examples::shrink_trial};
  job.goes_on = [&](const WatchedSearch& so_far) {
    shrunk.spent =
        options.counts_processor_time ? so_far.used : std::chrono::steady_clock::now() - begin;
    if (options.progress) options.progress({.stage = "requests", .runs = so_far.summary.trials()});
    return shrunk.spent < options.budget;
  };
  job.on_finding = [&](const Scenario& found, const WatchedSearch&) { smallest = found; };
  const WatchedSearch search = watch_search(job, context);
  shrunk.runs = search.summary.trials();
  shrunk.complete = search.summary.is_complete();
  shrunk.failure = search.failure;
  if (!smallest || !shrunk.failure.empty() || context.interrupted()) return shrunk;

  RecordedTrial run = record_from_start(*smallest, job, context);
  if (!run.reproducer || !shows_same_check(*run.reproducer, whole)) {
    shrunk.complete = false;
    if (!context.interrupted())
      shrunk.failure = "the smaller trial does not fail in a run from the start";
    return shrunk;
  }
  shrunk.best = std::move(*run.reproducer);
  shrunk.best.about = whole.about;
  shrunk.best.origin = whole.origin;
  shrunk.best.bundle = whole.bundle;
  if (options.better) options.better(shrunk.best);
  return shrunk;
}

Scenario with_recorded_examples(const Scenario& present, const Scenario& recorded) {
  Scenario given = deep_copy(present);
  if (programs::options_of_servers(given) == nullptr)
    throw ConfigError(fmt::format("{} no longer runs real servers", present.name));
  const examples::Examples& then = *examples::examples_of(recorded);
  // Without the databases that were recorded, a trial would not see the rows.
  if (!has_examples(given)) examples::mutable_examples_of(given) = then;
  Scenario reduced = examples::example_scenario_of(given);
  examples::Examples& now = examples::mutable_examples_of(reduced);
  if (then.has_trial() || now.from_tests()) *now.mutable_request() = then.request();
  if (then.has_trial()) *now.mutable_trial() = then.trial();
  return reduced;
}

std::vector<std::string> renew_trial(Scenario& recorded, const Scenario& present) {
  const examples::Examples* const now = examples::examples_of(present);
  recorded = with_recorded_examples(present, recorded);
  examples::Examples& kept = examples::mutable_examples_of(recorded);
  kept.clear_request();
  kept.mutable_trial()->clear_allowed();  // these outcomes are those of other programs
  if (now == nullptr || now->request().empty()) return {};
  return examples::adopt_present_requests(*kept.mutable_trial(), now->request());
}

RegressionResult check_trial_regression(const Reproducer& kept, const Scenario& present,
                                        const DriverContext& context) {
  RegressionResult result = try_requests(kept, present, context);
  if (!result.ok) return result;
  // An old request may still succeed and do nothing, as after an optional field has been renamed.
  const std::optional<Reproducer> renewed = with_edited_requests(kept, present);
  if (!renewed) return result;
  RegressionResult edited = try_requests(*renewed, present, context);
  if (!edited.failing) return result;
  edited.scenario_changed = result.scenario_changed;
  return edited;
}

}  // namespace seedbed
