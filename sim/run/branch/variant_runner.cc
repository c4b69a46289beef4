#include "sim/run/branch/variant_runner.h"

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "sim/core/hash.h"
#include "sim/fault/function_faults.h"
#include "sim/run/attempts.h"
#include "sim/run/roles/setup_phase.h"
#include "sim/run/simulation.h"
#include "sim/workload/sites.h"

namespace seedbed {
namespace {

// One attempt at a run, which dates the lines of its script.
class DatedAttempt final : private EventSink {
 public:
  DatedAttempt(const Scenario& scenario, uint64_t seed, const RunOptions& options,
               StackPool& stacks, Attempts& attempts)
      : names_(scenario),
        records_events_(!options.watchers.empty()),
        lines_{.script = *options.script},
        simulation_(scenario, seed, stacks, {this}, options.script, true) {
    attempts.attach(simulation_);
    if (options.enough) simulation_.end_with(options.enough->check, options.enough->time);
    simulation_.start();
  }

  // As Simulation::run_until(), with the branches of the script.
  bool run_until(Time time) {
    for (; followed_ < lines_.script.branch_size(); ++followed_) {
      const run::Branch& branch = lines_.script.branch(followed_);
      if (time_of(branch) >= time) break;
      if (simulation_.run_until(time_of(branch))) simulation_.follow(branch);
    }
    return simulation_.run_until(time);
  }

  // Returns false if the run has used a line that `variant` lacks.
  bool reduce_to(const run::Script& variant) {
    date_choices();
    if (lines_.shared_until(variant) != kNever) return false;
    simulation_.reduce_to(lines_.script = variant);
    return true;
  }

  VariantRun finish() {
    run_until(kNever);
    simulation_.finish();
    VariantRun run{
        .script = simulation_.script(), .lines = lines_, .events = std::move(recorder_.bytes)};
    simulation_.report(run.result);
    return run;
  }

 private:
  void on_event(const TraceEvent& event) override {
    date_choices();
    last_event_ = event.time;
    lines_.origin = origin_in(event).value_or(lines_.origin);
    if (event.kind == EventKind::kFaultBegin ||
        (event.kind == EventKind::kChoice && event.name == kFunctionEntryEvent))
      lines_.note_fault(event.id, event.time);
    if (event.kind == EventKind::kChoice && event.name == sites::kTurnEvent)
      lines_.note_turn(names_.name(event.node), event.id, event.time);
    if (records_events_) recorder_.on_step(event, {});
  }

  void date_choices() {
    const std::vector<ChoiceRecord>& log = simulation_.choices().log();
    while (dated_choices_ < log.size()) lines_.note_choice(log[dated_choices_++], last_event_);
  }

  NodeNames names_;
  bool records_events_;
  StepRecorder recorder_;
  DatedScript lines_;
  size_t dated_choices_ = 0;
  Time last_event_ = kStart;
  int followed_ = 0;  // branches
  Simulation simulation_;
};

class EventsToWatchers final : public StepWatcher {
 public:
  explicit EventsToWatchers(const std::vector<EventSink*>& watchers) : watchers_(watchers) {}

  void on_step(const TraceEvent& event, const NodeStep& /*step*/) override {
    for (EventSink* watcher : watchers_) {
      if (watcher->interests().contains(event.kind)) watcher->on_event(event);
    }
  }

 private:
  const std::vector<EventSink*>& watchers_;
};

}  // namespace

struct VariantRunner::Request {
  const Scenario& scenario;
  uint64_t seed;
  const RunOptions& options;
  const DatedScript& base;
  ProgramControl control;

  uint64_t key() const {
    const uint64_t world = hash_bytes(scenario.data.SerializeAsString(), seed);
    const Enough enough = options.enough.value_or(Enough());
    return mix(mix(world, options.watchers.size()),
               hash_bytes(enough.check, nanoseconds(enough.time)));
  }
};

VariantRun VariantRunner::run(const Scenario& resolved, uint64_t seed, const RunOptions& options,
                              const DatedScript& base) {
  std::optional<VariantRun> run =
      run_from_snapshot({resolved, seed, options, base, control_of(resolved, stacks_)});
  if (!run) {
    for (Attempts attempts; attempts.next();)
      run = DatedAttempt(resolved, seed, options, stacks_, attempts).finish();
  }
  EventsToWatchers watchers(options.watchers);
  play_steps(run->events, &watchers);
  return std::move(*run);
}

std::optional<VariantRun> VariantRunner::run_from_snapshot(const Request& request) {
  if (!request.control.pause || snapshots_.has_given_up()) return std::nullopt;
  const run::Script& script = *request.options.script;
  const DatedScript base = request.base.starting_like(script);
  Time parting = base.shared_until(script);
  if (parting == kNever) parting = base.first_fault_or_turn;
  if (parting == kNever || parting <= kStart + base.origin) return std::nullopt;
  snapshots_.trim();
  Entry& entry = choose_snapshot(request, base, parting);
  if (entry.snapshot == nullptr) return std::nullopt;
  const auto begin = std::chrono::steady_clock::now();
  const std::optional<std::string> reply = snapshots_.branch(entry, script.SerializeAsString());
  if (!reply || reply->empty()) return std::nullopt;  // empty: a line was used sooner than expected
  ++runs_from_snapshots_;
  VariantRun run = decode_variant(*reply);
  if (entry.time < parting && parting < run.result.end) {
    const int64_t percent = 100 * (parting - entry.time) / (run.result.end - entry.time);
    entry.wasted += (std::chrono::steady_clock::now() - begin) * percent / 100;
  }
  return run;
}

VariantRunner::Entry& VariantRunner::choose_snapshot(const Request& request,
                                                     const DatedScript& base, Time parting) {
  Entry* nearest = nullptr;
  for (Entry& one : snapshots_) {
    if (one.snapshot == nullptr || one.key != request.key() ||
        one.lines.shared_until(*request.options.script) < one.time)
      continue;
    if (nearest == nullptr || nearest->time < one.time) nearest = &one;
  }
  // A snapshot at the end of the start saves most of the cost, and serves most variants.
  if (nearest == nullptr) {
    const Time started = std::max(base.first_fault_or_turn, kStart + base.origin + 1ns);
    return take_snapshot(request, base, std::min(parting, started));
  }
  snapshots_.use(*nearest);
  if (parting <= nearest->time || nearest->wasted < nearest->cost) return *nearest;
  nearest->wasted = {};
  return take_snapshot(request, base, parting);
}

VariantRunner::Entry& VariantRunner::take_snapshot(const Request& request, const DatedScript& base,
                                                   Time time) {
  Entry& entry = snapshots_.add({request.key(), base, time});
  RunOptions options = request.options;
  options.script = &base.script;
  Attempts attempts;
  std::optional<DatedAttempt> held;
  // A run that ends sooner is held at its end.
  const auto run_prefix = [&] {
    while (attempts.next())
      held.emplace(request.scenario, request.seed, options, stacks_, attempts)
          .run_until(time - base.origin);
  };
  const auto run_branch = [&](const std::string& bytes) {
    run::Script variant;
    if (!variant.ParseFromString(bytes) || !held->reduce_to(variant)) return std::string();
    VariantRun run = held->finish();
    if (attempts.next()) throw std::runtime_error(kNewSpinLoop);
    return encode_variant(std::move(run));
  };
  const auto begin = std::chrono::steady_clock::now();
  snapshots_.take(entry, request.control, {run_prefix, run_branch});
  entry.cost = std::chrono::steady_clock::now() - begin;
  return entry;
}

}  // namespace seedbed
