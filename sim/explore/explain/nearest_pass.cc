#include "sim/explore/explain/nearest_pass.h"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <utility>
#include <vector>

namespace seedbed {
namespace {

constexpr uint64_t kTimingsOfAMoment = 4;
constexpr size_t kMaxFaultsTried = 8;
constexpr int kMaxChangesRunToEnd = 3;

struct SmallChange {
  Time time{};
  std::optional<uint32_t> fault;  // that is left out; without one the timing changes
  uint64_t timing = 0;
};

// The latest first.
std::vector<SmallChange> small_changes(const FailingRun& run, const explore::Likelihood& likelihood,
                                       const explore::DecisiveFaults& decisive) {
  const auto& rise = likelihood.rise();
  const Time before = kStart + Duration(rise.before().time_ns());
  const Time after = kStart + Duration(rise.after().time_ns());
  std::vector<SmallChange> changes;
  for (uint32_t i = 0; i < run.faults.size(); ++i) {
    const Time begin = run.faults[i].begin;
    const bool is_cause = std::count(decisive.cause().begin(), decisive.cause().end(), i) > 0;
    const bool is_at_rise = before <= begin && begin < after && changes.size() < kMaxFaultsTried;
    if (is_cause || is_at_rise) changes.push_back({.time = begin, .fault = i});
  }
  const auto last = std::partition_point(
      run.instants.begin(), run.instants.end(),
      [&](const Instant& instant) { return !likelihood.has_rise() || instant.time < after; });
  for (ptrdiff_t back = 1; back <= last - run.instants.begin(); back *= 3) {
    for (uint64_t timing = 1; timing <= kTimingsOfAMoment; ++timing) {
      changes.push_back({.time = (last - back)->time, .timing = timing});
    }
  }
  std::stable_sort(changes.begin(), changes.end(),
                   [](const SmallChange& a, const SmallChange& b) { return a.time > b.time; });
  return changes;
}

run::Branch timing_branch(const Trials& trials, const SmallChange& change) {
  run::Branch branch;
  branch.set_from(duration_in_words(trials.run().script_time(change.time) - kStart));
  branch.set_seed(change.timing);
  return branch;
}

run::Script changed_script(const Trials& trials, const SmallChange& change, const FaultSet& kept) {
  if (change.fault) return trials.script_with(difference(kept, {*change.fault}));
  run::Script script = trials.script_with(kept);
  const std::vector<run::Branch> branches = trials.branches_until(timing_branch(trials, change));
  script.mutable_branch()->Assign(branches.begin(), branches.end());
  return script;
}

bool avoids_failure(Trials& trials, const SmallChange& change) {
  if (!change.fault) return !trials.fails_after(timing_branch(trials, change));
  const run::Script script = changed_script(trials, change, trials.all_faults());
  return !trials.shows_failure(trials.run_to_horizon(script));
}

// Faults after the failure have no part in it, but may cause it anew. They go if they do.
explore::NearestPass run_changed(Trials& trials, const SmallChange& change) {
  explore::NearestPass found;
  if (change.fault) {
    found.add_left_out(*change.fault);
  } else {
    found.set_other_timing_ns(nanoseconds(change.time));
  }
  const FaultSet all = trials.all_faults();
  const FaultSet earlier = trials.faults_where(
      [&](const ScriptFault& fault) { return fault.begin <= trials.run().failure_time; });
  for (const FaultSet* kept : {&all, &earlier}) {
    *found.mutable_script() = changed_script(trials, change, *kept);
    const RunResult result = trials.run_to_end(found.script());
    *found.mutable_ending() = ending_of(result);
    found.set_passes(trials.passes(result));
    found.set_without_later_faults(kept == &earlier);
    if (found.passes() || earlier == all) break;
  }
  return found;
}

// What the search for faults has found already: the latest single fault without which the run
// passes, or else all decisive ones.
explore::NearestPass without_decisive(const Trials& trials,
                                      const explore::DecisiveFaults& decisive) {
  FaultSet left_out = united({decisive.cause().begin(), decisive.cause().end()},
                             {decisive.substitute().begin(), decisive.substitute().end()});
  const auto begin = [&](uint32_t fault) { return trials.run().faults[fault].begin; };
  for (const auto& one : decisive.left_out()) {
    const bool is_cause =
        std::count(decisive.cause().begin(), decisive.cause().end(), one.fault()) > 0;
    const bool is_nearer = left_out.size() > 1 || begin(one.fault()) > begin(left_out.front());
    if (is_cause && is_nearer && one.ending().verdict() == to_string(Verdict::kPass))
      left_out = {one.fault()};
  }
  explore::NearestPass found;
  *found.mutable_script() = trials.script_with(difference(trials.all_faults(), left_out));
  found.mutable_left_out()->Assign(left_out.begin(), left_out.end());
  found.set_passes(true);
  *found.mutable_ending() = decisive.without_decisive();
  return found;
}

}  // namespace

explore::NearestPass find_nearest_pass(Trials& trials, const explore::Likelihood& likelihood,
                                       const explore::DecisiveFaults& decisive) {
  explore::NearestPass best;
  explore::NearestPass known;
  if (decisive.without_decisive().verdict() == to_string(Verdict::kPass))
    known = without_decisive(trials, decisive);
  const auto nearest = [&] { return !best.passes() && known.passes() ? known : best; };
  trials.save_with(nearest);
  int run_to_end = 0;
  for (const SmallChange& change : small_changes(trials.run(), likelihood, decisive)) {
    if (best.passes() || run_to_end == kMaxChangesRunToEnd || trials.has_spent(100)) break;
    if (!avoids_failure(trials, change)) continue;
    ++run_to_end;
    explore::NearestPass found = run_changed(trials, change);
    const bool fails_later = found.ending().time_ns() > nanoseconds(trials.run().horizon);
    if (found.passes() || (fails_later && !best.has_script())) best = std::move(found);
  }
  best = nearest();
  if (best.has_script() && trials.run().is_slow()) best.set_trace(trials.trace_of(best.script()));
  *best.mutable_cost() = trials.cost();
  return best;
}

}  // namespace seedbed
