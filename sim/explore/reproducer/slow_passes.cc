#include "sim/explore/reproducer/slow_passes.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "sim/explore/reproducer/pinned_stalls.h"
#include "sim/explore/reproducer/script_edits.h"

namespace seedbed {
namespace {

using SeenOperation = explore::ShrinkOutcome::Operation;

// This many of the latest faults, and of the latest choices, are tried alone.
constexpr int kLatestTriedAlone = 3;

int64_t end_of_faults_ns(const Shrinker& shrinker) {
  return end_of_faults(shrinker.best()).count();
}

// The last moment before healing that the broken check points to. A final read may only reveal
// what went wrong then.
std::optional<Duration> last_cited_moment(const Shrinker& shrinker) {
  const int64_t healing = end_of_faults_ns(shrinker);
  int64_t last = -1;
  for (const int64_t fact : shrinker.best_outcome().fact_ns()) {
    if (fact < healing) last = fact;
  }
  for (const SeenOperation& operation : shrinker.best_outcome().operation()) {
    if (operation.cited() && operation.begin_ns() < healing)
      last = std::max(last, operation.end_ns());
  }
  return last < 0 ? std::nullopt : std::optional(Duration(last));
}

void keep_faults(run::Script& script, const std::set<uint64_t>& ids) {
  auto& faults = *script.mutable_fault();
  faults.erase(std::remove_if(faults.begin(), faults.end(),
                              [&](const auto& fault) { return !ids.contains(fault.id()); }),
               faults.end());
}

void cut_after_failure(Shrinker& shrinker) {
  constexpr Duration kGrain = 100ms;
  constexpr Duration kShortest = 500ms;
  const std::optional<Duration> moment = last_cited_moment(shrinker);
  if (!moment) return;
  shrinker.say("what follows the failure");
  std::vector<ShrinkEdit> edits;
  for (const Duration margin : {kGrain, 10 * kGrain}) {
    const Duration end = std::max((*moment + margin) / kGrain * kGrain, kShortest);
    if (end.count() >= end_of_faults_ns(shrinker)) break;
    std::set<uint64_t> earlier;
    for (const auto& fault : shrinker.best_outcome().fault()) {
      if (fault.time_ns() < end.count()) earlier.insert(fault.id());
    }
    edits.push_back({[=](Reproducer& r) {
      end_faults_at(r, end / 1ms);
      keep_faults(r.script, earlier);
    }});
  }
  shrinker.try_first(edits);
}

// A fault that follows a node's n-th step moves when earlier steps go. This gives it its time.
void pin_faults(run::Script& script, const explore::ShrinkOutcome& outcome) {
  for (run::PlannedFault& fault : *script.mutable_fault()) {
    for (const auto& begin : outcome.fault()) {
      if (fault.of().empty() || begin.id() != fault.id() || begin.time_ns() < 0) continue;
      fault.clear_of();
      fault.clear_after_disk_operation();
      fault.clear_after_send();
      fault.clear_after_receive();
      fault.clear_after_rare_step();
      fault.set_from(duration_in_words(Duration(begin.time_ns() + 1)));
    }
  }
}

bool try_also_pinned(Shrinker& shrinker, const std::function<void(Reproducer&)>& edit) {
  const auto pinned = [&](Reproducer& r) {
    edit(r);
    pin_faults(r.script, shrinker.best_outcome());
  };
  return shrinker.try_first({{edit}, {pinned}}).has_value();
}

// All choices at once, or else kind by kind, the most numerous first.
void remove_kinds_of_choices(Shrinker& shrinker) {
  if (shrinker.best().script.choice().empty()) return;
  shrinker.say("kinds of faults");
  if (try_also_pinned(shrinker, [](Reproducer& r) { r.script.clear_choice(); })) return;
  std::map<std::string, int> counts;
  for (const auto& choice : shrinker.best().script.choice()) ++counts[choice.site()];
  std::set<std::pair<int, std::string>> kinds;
  for (const auto& [site, count] : counts) kinds.emplace(-count, site);
  std::vector<ShrinkEdit> edits;
  edits.reserve(kinds.size());
  for (const auto& kind : kinds)
    edits.push_back({[&](Reproducer& r) { remove_choices_at(r.script, kind.second); }});
  while (const std::optional<size_t> made = shrinker.try_first(edits))
    edits.erase(edits.begin(), edits.begin() + static_cast<ptrdiff_t>(*made) + 1);
}

// Keeps the turns that the broken check cites, or else also those between them.
void keep_cited_turns(Shrinker& shrinker) {
  const auto turns = shrinker.best_outcome().operation();
  const auto first =
      std::find_if(turns.begin(), turns.end(), [](const auto& turn) { return turn.cited(); });
  if (!shrinker.takes_turns() || first == turns.end()) return;
  shrinker.say("operations");
  const auto try_keeping = [&](const auto& stays) {
    if (std::all_of(turns.begin(), turns.end(), stays)) return false;
    return try_also_pinned(shrinker, [&](Reproducer& r) {
      for (run::KeptOperations& kept : *r.script.mutable_kept()) {
        kept.clear_number();
        for (const SeenOperation& turn : turns) {
          if (turn.client() == kept.client() && stays(turn)) kept.add_number(turn.number());
        }
      }
    });
  };
  if (try_keeping([](const SeenOperation& turn) { return turn.cited(); })) return;
  try_keeping([&](const SeenOperation& turn) { return turn.end_ns() >= first->begin_ns(); });
}

void keep_one_late_fault(Shrinker& shrinker) {
  if (shrinker.best().script.fault_size() < 2) return;
  shrinker.say("faults");
  const auto& begun = shrinker.best_outcome().fault();
  std::vector<ShrinkEdit> edits;
  for (int i = begun.size() - 1; i >= std::max(0, begun.size() - kLatestTriedAlone); --i)
    edits.push_back({[id = begun[i].id()](Reproducer& r) { keep_faults(r.script, {id}); }});
  shrinker.try_first(edits);
}

// Keeps the choices [begin, end). A script lists its choices in order of time.
ShrinkEdit keeping_choices(int begin, int end) {
  return {[=](Reproducer& r) {
    r.script.mutable_choice()->DeleteSubrange(end, r.script.choice_size() - end);
    r.script.mutable_choice()->DeleteSubrange(0, begin);
  }};
}

// Removing late choices disturbs nothing before them, so bisection finds the last that is needed.
void remove_late_choices(Shrinker& shrinker) {
  for (int too_few = 0;;) {
    const int count = shrinker.best().script.choice_size();
    std::vector<int> lengths{too_few};
    std::vector<ShrinkEdit> edits;
    while (lengths.back() + 1 < count) {
      lengths.push_back((lengths.back() + count) / 2);
      edits.push_back(keeping_choices(0, lengths.back()));
    }
    const std::optional<size_t> made = shrinker.try_first(edits);
    if (!made) return;
    too_few = lengths[*made];
  }
}

bool keep_one_of_latest_choices(Shrinker& shrinker, int latest) {
  const int count = shrinker.best().script.choice_size();
  std::vector<ShrinkEdit> edits;
  for (int end = count; count > 1 && end > std::max(0, count - latest); --end)
    edits.push_back(keeping_choices(end - 1, end));
  return shrinker.try_first(edits).has_value();
}

void remove_early_choices(Shrinker& shrinker) {
  const int count = shrinker.best().script.choice_size();
  std::vector<ShrinkEdit> edits;
  for (int length = 1; length < count; length *= 2)
    edits.push_back(keeping_choices(count - length, count));
  shrinker.try_first(edits);
}

}  // namespace

void shrink_by_guesses(Shrinker& shrinker) {
  cut_after_failure(shrinker);
  remove_kinds_of_choices(shrinker);
  keep_cited_turns(shrinker);
  keep_one_late_fault(shrinker);
  const bool is_java = has_java_ambushes(shrinker.best().script);
  if (is_java) pin_java_stalls(shrinker, LastChoice::kUnknown);
  shrinker.say("single choices");
  if (keep_one_of_latest_choices(shrinker, kLatestTriedAlone)) return;
  remove_late_choices(shrinker);
  if (keep_one_of_latest_choices(shrinker, 1)) return;
  if (!is_java) pin_java_stalls(shrinker, LastChoice::kNeeded);
  remove_early_choices(shrinker);
}

bool shrink_to_one_choice(Shrinker& shrinker) {
  shrinker.say("single choices");
  return keep_one_of_latest_choices(shrinker, shrinker.best().script.choice_size());
}

}  // namespace seedbed
