#include "sim/run/branch/brancher.h"

#include <utility>

#include "sim/core/arena/arena.h"
#include "sim/core/hash.h"
#include "sim/run/branch/program_brancher.h"
#include "sim/run/native/globals.h"
#include "sim/run/native/left_state.h"
#include "sim/run/native/run_memory.h"
#include "sim/run/plan/subject.h"
#include "sim/run/simulation.h"

namespace seedbed {

std::shared_ptr<const Trunk> make_trunk(Scenario resolved, uint64_t seed, run::Script script) {
  // A simulation prepares for branches only if its script has one.
  script.clear_branch();
  script.add_branch()->set_from("0s");
  return std::make_shared<const Trunk>(
      Trunk{.scenario = std::move(resolved), .seed = seed, .script = std::move(script)});
}

run::Script script_of(const Trunk& trunk, const std::vector<run::Branch>& branches) {
  run::Script script = trunk.script;
  script.mutable_branch()->Assign(branches.begin(), branches.end());
  return script;
}

run::Branch fresh_branch(const Scenario& resolved, Time from, uint64_t seed) {
  run::Branch branch;
  branch.set_from(duration_in_words(from - kStart));
  branch.set_seed(seed);
  branch.mutable_draws()->set_seed(seed);
  *branch.mutable_draws()->mutable_dose() = resolved.data.faults().dose();
  return branch;
}

Brancher::Brancher(Runner& runner, size_t max_bytes)
    : runner_(runner),
      max_bytes_(max_bytes),
      programs_(std::make_unique<ProgramBrancher>(runner.stacks_, 4 * max_bytes, statistics_)) {}

Brancher::~Brancher() = default;

RunResult Brancher::run(const std::shared_ptr<const Trunk>& trunk,
                        const std::vector<run::Branch>& branches, const BranchOptions& options) {
  if (subject_of(trunk->scenario).has_processes) return programs_->run(trunk, branches, options);
  RunResult result = run_in_arena(trunk, branches, options);
  if (!may_change_globals(trunk->scenario)) return result;
  // The lambda runs in a child process that has reset the globals, so no snapshot fits them.
  withdraw_if_globals_matter(result, std::nullopt, [&] {
    by_key_.clear();
    snapshots_.clear();
    bytes_ = 0;
    return run_in_arena(trunk, branches, options);
  });
  note_changed_globals(result);
  return result;
}

std::vector<Brancher::Key> Brancher::keys_of(const Trunk& trunk,
                                             const std::vector<run::Branch>& branches) {
  std::vector<Key> keys;
  uint64_t followed = 0;
  for (const run::Branch& branch : branches) {
    keys.emplace_back(&trunk, followed, time_of(branch));
    followed = hash_bytes(branch.SerializeAsString(), followed + 1);
  }
  return keys;
}

RunResult Brancher::run_in_arena(const std::shared_ptr<const Trunk>& trunk,
                                 const std::vector<run::Branch>& branches,
                                 const BranchOptions& options) {
  // Only the rehearsal sees a refused call that the code under test makes once in each process.
  if (const auto rehearsal = runner_.rehearse(trunk->scenario, trunk->seed);
      rehearsal && rehearsal->run_end == RunEnd::kRefused) {
    RunResult result = run_in_arena(trunk, branches, options);
    result.run_end = RunEnd::kRefused;
    result.end_message = rehearsal->end_message;
    decide_by_checks(result);
    return result;
  }
  const std::vector<Key> keys = keys_of(*trunk, branches);
  RunArena::reset(arena_options_of(trunk->scenario));
  Simulation* simulation = nullptr;
  // Without an arena the run is made on the heap, and from its start.
  size_t next = RunArena::enabled() ? keys.size() : 0;
  while (simulation == nullptr && next > 0) simulation = restore(keys[--next]);
  const GlobalsWatch watch(trunk->scenario);
  RunResult result;
  {
    const RunArena::Inside inside;
    if (simulation == nullptr) {
      simulation =
          new Simulation(trunk->scenario, trunk->seed, runner_.stacks_, {}, &trunk->script, false);
      simulation->start();
    }
    for (; next < keys.size() && simulation->run_until(std::get<Time>(keys[next])); ++next) {
      save(keys[next], trunk, *simulation);
      simulation->follow(branches[next]);
    }
    if (options.watcher != nullptr) simulation->watch_steps(*options.watcher);
    simulation->extend_plan(options.more_faults);
    simulation->run_until(options.until);
    simulation->finish();
    const RunArena::Outside outside;
    simulation->report(result);
    result.stale.clear();
  }
  end_run_in_arena(simulation, trunk->scenario, runner_.stacks_, result);
  return result;
}

Simulation* Brancher::restore(const Key& key) {
  auto found = by_key_.upper_bound(key);
  if (found == by_key_.begin()) return nullptr;
  --found;
  const auto& [trunk, followed, time] = found->first;
  if (trunk != std::get<0>(key) || followed != std::get<1>(key)) return nullptr;
  snapshots_.splice(snapshots_.begin(), snapshots_, found->second);
  const Snapshot& snapshot = snapshots_.front();
  RunArena::restore(snapshot.arena);
  runner_.stacks_.restore(snapshot.stacks);
  ++statistics_.restored;
  statistics_.events_skipped += snapshot.simulation->events();
  return snapshot.simulation;
}

void Brancher::save(const Key& key, const std::shared_ptr<const Trunk>& trunk,
                    Simulation& simulation) {
  const RunArena::Outside outside;
  if (!RunArena::enabled()) return;
  if (std::get<Time>(key) == kStart || by_key_.contains(key) || RunArena::used() > max_bytes_ / 4)
    return;
  // A snapshot does not hold the globals.
  if (may_change_globals(trunk->scenario) && Globals::of_process().has_run_changed_any()) return;
  snapshots_.push_front({.key = key,
                         .trunk = trunk,
                         .simulation = &simulation,
                         .arena = RunArena::save(),
                         .stacks = runner_.stacks_.save()});
  by_key_.emplace(key, snapshots_.begin());
  bytes_ += snapshots_.front().bytes();
  ++statistics_.saved;
  while (bytes_ > max_bytes_ && snapshots_.size() > 1) {
    bytes_ -= snapshots_.back().bytes();
    by_key_.erase(snapshots_.back().key);
    snapshots_.pop_back();
  }
}

}  // namespace seedbed
