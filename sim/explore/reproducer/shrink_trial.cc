#include "sim/explore/reproducer/shrink_trial.h"

#include <algorithm>
#include <map>
#include <utility>

#include "sim/core/arena/arena.h"
#include "sim/core/hash.h"
#include "sim/explore/reproducer/replay/failure_identity.h"
#include "sim/explore/stored_diagnosis.h"
#include "sim/run/branch/variant_runner.h"
#include "sim/run/plan/subject.h"
#include "sim/run/roles/program_roles.h"
#include "sim/run/roles/setup_phase.h"
#include "sim/workload/sites.h"

namespace seedbed {
namespace {

// Which operations and faults a run really began, and what happened, event by event.
// A client that is a program is told to take turns, so its turns count instead.
class Witness final : public EventSink {
 public:
  explicit Witness(const Scenario& scenario) : counts_turns_(has_own_workload(scenario.data)) {}

  void on_event(const TraceEvent& event) override {
    RunArena::Outside outside;
    const uint64_t who = mix(number(event.node), static_cast<uint64_t>(event.kind));
    story_.push_back(mix(who, mix(event.id, nanoseconds(event.time))));
    origin_ = origin_in(event).value_or(origin_);
    if (event.kind == EventKind::kInvoke && !counts_turns_) {
      begin_operation(event, number_of_operation(event.node, event.id));
    } else if (event.kind == EventKind::kChoice && event.name == sites::kTurnEvent) {
      begin_operation(event, event.id);
    } else if (event.kind == EventKind::kReturn && latest_.contains(event.node)) {
      operations_[latest_[event.node]].end = event.time;
    } else if (event.kind == EventKind::kFaultBegin) {
      faults_.emplace_back(event.id, event.time);
    }
  }

  const std::vector<uint64_t>& story() const { return story_; }

  void describe_failure(const std::vector<Fact>& facts, const NodeNames& names,
                        explore::ShrinkOutcome& outcome) const {
    for (const Begun& begun : operations_) {
      explore::ShrinkOutcome::Operation& operation = *outcome.add_operation();
      operation.set_client(names.name(begun.client));
      operation.set_number(begun.number);
      operation.set_begin_ns(nanoseconds(begun.begin - origin_));
      operation.set_end_ns(nanoseconds(begun.end - origin_));
      operation.set_cited(std::ranges::any_of(facts, [&](const Fact& fact) {
        return fact.node == begun.client && begun.begin <= fact.time && fact.time <= begun.end;
      }));
    }
    for (const auto& [id, time] : faults_) {
      explore::ShrinkOutcome::FaultBegin& fault = *outcome.add_fault();
      fault.set_id(id);
      fault.set_time_ns(nanoseconds(time - origin_));
    }
    for (const Fact& fact : facts) outcome.add_fact_ns(nanoseconds(fact.time - origin_));
    std::sort(outcome.mutable_fact_ns()->begin(), outcome.mutable_fact_ns()->end());
  }

 private:
  struct Begun {
    NodeId client;
    uint64_t number;
    Time begin;
    Time end;
  };

  void begin_operation(const TraceEvent& event, uint64_t number) {
    latest_[event.node] = operations_.size();
    operations_.push_back({event.node, number, event.time, event.time});
  }

  bool counts_turns_;
  Duration origin_{};
  std::vector<Begun> operations_;
  std::map<NodeId, size_t> latest_;  // each client's last position in `operations_`
  std::vector<std::pair<uint64_t, Time>> faults_;
  std::vector<uint64_t> story_;
};

// Also sets the script of `outcome`, and its fields about snapshots.
RunResult run_variant(VariantRunner& variants, const Scenario& scenario,
                      const explore::ShrinkTrial& trial, const RunOptions& options,
                      explore::ShrinkOutcome& outcome) {
  const uint64_t before = variants.runs_from_snapshots();
  VariantRun run = variants.run(resolve(scenario, trial.seed()), trial.seed(), options,
                                trial.base().empty() ? DatedScript() : decode_lines(trial.base()));
  *outcome.mutable_script() = std::move(run.script);
  outcome.set_dated_script(encode_lines(std::move(run.lines)));
  outcome.set_from_snapshot(variants.runs_from_snapshots() > before);
  outcome.set_snapshot_obstacle(variants.obstacle());
  return std::move(run.result);
}

}  // namespace

explore::ShrinkTrial trial_of(const Reproducer& candidate) {
  explore::ShrinkTrial trial;
  *trial.mutable_scenario() = candidate.scenario.data;
  trial.set_mutant(candidate.scenario.mutant);
  trial.set_seed(candidate.seed);
  *trial.mutable_script() = candidate.script;
  return trial;
}

explore::ShrinkOutcome run_shrink_trial(Runner& runner, const Reproducer& original,
                                        const explore::ShrinkTrial& trial,
                                        VariantRunner* variants) {
  Scenario scenario = original.scenario;
  if (!trial.observed() || !subject_of(scenario).shares_starts) variants = nullptr;
  scenario.data = trial.scenario();
  scenario.mutant = trial.mutant();
  Witness witness(scenario);
  RunOptions options{
      .script = &trial.script(), .log_choices = trial.observed(), .salt = trial.salt()};
  if (trial.observed()) options.watchers.push_back(&witness);
  if (trial.has_patience_ns())
    options.enough =
        Enough{.check = original.check, .time = kStart + Duration(trial.patience_ns())};
  explore::ShrinkOutcome outcome;
  const RunResult result = variants == nullptr
                               ? runner.run(scenario, trial.seed(), options)
                               : run_variant(*variants, scenario, trial, options, outcome);
  outcome.set_verdict(std::string(verdict_name(result)));
  outcome.set_shows_failure(shows(result, original));
  outcome.set_message(result.reason);
  const Diagnosis* const of_check = diagnosis_of_recorded_check(result, original);
  store(of_check != nullptr ? *of_check : result.diagnosis, outcome.mutable_diagnosis());
  outcome.set_trace_hash(result.trace_hash);
  outcome.set_events(result.events);
  outcome.mutable_story()->Assign(witness.story().begin(), witness.story().end());
  if (!trial.observed() || !outcome.shows_failure()) return outcome;
  std::vector<Fact> facts;
  for (const CheckResult& check : result.checks) {
    if (check.name != original.check) continue;
    outcome.set_message(check.message);
    facts = check.facts;
  }
  if (variants == nullptr) *outcome.mutable_script() = runner.script();
  witness.describe_failure(facts, NodeNames(scenario), outcome);
  return outcome;
}

}  // namespace seedbed
