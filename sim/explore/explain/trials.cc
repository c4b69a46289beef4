#include "sim/explore/explain/trials.h"

#include <algorithm>
#include <iterator>
#include <string>
#include <utility>

#include "sim/explore/record.h"
#include "sim/run/plan/subject.h"

namespace seedbed {
namespace {

// Building or restoring a world costs about as much as this many events.
constexpr uint64_t kEventsOfSetup = 300;

DatedScript dated_script_of(const FailingRun& run) {
  DatedScript lines{
      .script = run.reproducer.script, .origin = run.origin, .first_fault_or_turn = run.first_turn};
  auto fault = run.faults.begin();
  for (const run::PlannedFault& line : lines.script.fault())
    lines.note_fault(line.id(), fault++->begin);
  for (const ChoiceRecord& line : choices_from(lines.script))
    lines.note_choice(line, fault++->begin);
  return lines;
}

}  // namespace

FaultSet difference(const FaultSet& all, const FaultSet& removed) {
  FaultSet rest;
  std::set_difference(all.begin(), all.end(), removed.begin(), removed.end(),
                      std::back_inserter(rest));
  return rest;
}

FaultSet united(const FaultSet& first, const FaultSet& second) {
  FaultSet both;
  std::set_union(first.begin(), first.end(), second.begin(), second.end(),
                 std::back_inserter(both));
  return both;
}

explore::Ending ending_of(const RunResult& result) {
  explore::Ending ending;
  ending.set_verdict(std::string(verdict_name(result)));
  ending.set_check(result.reason_check);
  if (has_failure(result)) ending.set_time_ns(nanoseconds(time_of_failure(result)));
  return ending;
}

Trials::Trials(Runner& runner, const FailingRun& run, TrialBudget budget)
    : runner_(runner),
      run_(run),
      budget_(std::move(budget)),
      brancher_(runner),
      trunk_(make_trunk(run.reproducer.scenario, run.reproducer.seed, run.reproducer.script)) {
  if (subject_of(run.reproducer.scenario).shares_starts) variants_.emplace();
}

FaultSet Trials::faults_where(const std::function<bool(const ScriptFault&)>& holds) const {
  FaultSet faults;
  for (uint32_t i = 0; i < run_.faults.size(); ++i) {
    if (holds(run_.faults[i])) faults.push_back(i);
  }
  return faults;
}

FaultSet Trials::all_faults() const {
  return faults_where([](const ScriptFault&) { return true; });
}

run::Script Trials::script_with(const FaultSet& faults, uint64_t timing) const {
  const run::Script& whole = run_.reproducer.script;
  run::Script script = whole;
  script.clear_fault();
  script.clear_choice();
  for (const uint32_t fault : faults) {
    const auto line = static_cast<int>(fault);
    if (line < whole.fault_size()) {
      *script.add_fault() = whole.fault(line);
    } else {
      *script.add_choice() = whole.choice(line - whole.fault_size());
    }
  }
  if (timing != 0) {
    script.clear_branch();
    run::Branch& branch = *script.add_branch();
    branch.set_from("0s");
    branch.set_seed(timing);
  }
  return script;
}

std::vector<run::Branch> Trials::branches_until(const run::Branch& last) const {
  std::vector<run::Branch> branches;
  for (const run::Branch& branch : run_.reproducer.script.branch()) {
    if (time_of(branch) <= time_of(last)) branches.push_back(branch);
  }
  branches.push_back(last);
  return branches;
}

RunResult Trials::run_to_horizon(const run::Script& script) {
  if (!skips_late_turns_) return run_until(script, run_.horizon);
  run::Script shorter = script;
  shorter.mutable_kept()->Assign(run_.early_turns.begin(), run_.early_turns.end());
  return run_until(shorter, run_.horizon);
}

RunResult Trials::run_to_end(const run::Script& script) { return run_until(script, kNever); }

RunResult Trials::run_until(const run::Script& script, Time time) {
  save();
  const Reproducer& reproducer = run_.reproducer;
  RunOptions options{.script = &script};
  if (run_.horizon != kNever) options.enough = Enough{.check = reproducer.check, .time = time};
  RunResult result;
  if (variants_) {
    const Scenario resolved = resolve(reproducer.scenario, reproducer.seed);
    DatedScript base = dated_script_of(run_);
    *base.script.mutable_kept() = script.kept();
    result = variants_->run(resolved, reproducer.seed, options, base).result;
    if (variants_->runs_from_snapshots() > 0) cost_.set_used_snapshots(true);
    cost_.set_snapshot_obstacle(variants_->obstacle());
  } else {
    result = runner_.run(reproducer.scenario, reproducer.seed, options);
  }
  charge(result.events);
  return result;
}

bool Trials::fails_after(const run::Branch& branch) {
  save();
  const uint64_t skipped = brancher_.statistics().events_skipped;
  const RunResult result =
      brancher_.run(trunk_, branches_until(branch), {.until = run_.script_time(run_.horizon)});
  cost_.set_used_snapshots(brancher_.statistics().restored > 0);
  // Whether programs can be saved depends on the machine, and the findings must not.
  charge(result.events - (run_.is_slow() ? 0 : brancher_.statistics().events_skipped - skipped));
  return shows_failure(result);
}

std::string Trials::trace_of(const run::Script& script) {
  save();
  std::string trace;
  RunOptions options{.script = &script};
  if (run_.horizon != kNever) options.enough = Enough{.time = run_.horizon};
  const RunResult result = record_run(
      runner_, run_.reproducer.scenario, run_.reproducer.seed, {},
      [&](std::string_view bytes) { trace += bytes; }, options);
  charge(result.events);
  return trace;
}

void Trials::save() const {
  if (budget_.save && serialise_) budget_.save(serialise_());
}

bool Trials::passes(const RunResult& result) const {
  // The shrinker leaves out the operations that some checks need, so a small run often cannot pass.
  const bool was_shrunk = run_.reproducer.script.kept_size() > 0;
  if (was_shrunk && result.verdict == Verdict::kInconclusive)
    return result.run_end == RunEnd::kCompleted;
  const bool is_excused =
      result.verdict == Verdict::kExpectedWeakness || result.verdict == Verdict::kAssumptionBroken;
  return result.verdict == Verdict::kPass || (is_excused && !shows_failure(result));
}

void Trials::charge(uint64_t events) {
  cost_.set_runs(cost_.runs() + 1);
  cost_.set_events(cost_.events() + events + kEventsOfSetup);
  if (budget_.progress) budget_.progress(cost_.runs());
}

uint64_t Trials::cost_from(const Instant& from) const {
  const uint64_t skipped = has_arena(run_.reproducer.scenario) ? from.events_before : 0;
  return run_.events_to_horizon - skipped + kEventsOfSetup;
}

uint64_t Trials::events_left() const {
  return budget_.events - std::min(budget_.events, cost_.events());
}

bool Trials::has_spent(uint64_t percent) {
  if (cost_.events() * 100 >= budget_.events * percent) return true;
  const auto elapsed = std::chrono::steady_clock::now() - begin_;
  if (elapsed * 100 < budget_.time * static_cast<int64_t>(percent)) return false;
  cost_.set_timed_out(true);
  return true;
}

}  // namespace seedbed
