#include "sim/explore/explain/decisive_faults.h"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "sim/run/plan/subject.h"

namespace seedbed {
namespace {

constexpr size_t kMaxCauses = 6;
constexpr size_t kCausesOfLargeSet = 3;
constexpr size_t kMaxFaultsAtRise = 3;
constexpr uint64_t kMaxTimings = 8;
constexpr size_t kMaxOthersLeftOut = 6;

// The shares of the budget at which the parts of the search end.
constexpr uint64_t kEndOfSufficient = 62;
constexpr uint64_t kEndOfSlowBisection = 75;
constexpr uint64_t kEndOfSubstitutes = 88;

FaultSet sorted(FaultSet faults) {
  std::sort(faults.begin(), faults.end());
  return faults;
}

// Another timing of real servers needs a start of its own, which costs several runs from a
// snapshot.
uint64_t retries_within(const Trials& trials) {
  if (subject_of(trials.run().reproducer.scenario).shares_starts) return 0;
  return std::clamp<uint64_t>(trials.events_left() / trials.cost_from({}) / 40, 1, 6);
}

class FaultSearch {
 public:
  FaultSearch(Trials& trials, const explore::Likelihood& likelihood)
      : trials_(trials),
        run_(trials.run()),
        has_rise_(likelihood.has_rise()),
        rise_begin_(kStart + Duration(likelihood.rise().before().time_ns())),
        rise_end_(likelihood.has_rise() ? kStart + Duration(likelihood.rise().after().time_ns())
                                        : run_.failure_time),
        all_(trials.all_faults()),
        retries_(retries_within(trials)) {}

  explore::DecisiveFaults search() {
    trials_.save_with([this] { return so_far(); });
    if (!fails_without_faults()) {
      find_sufficient();
      choose_causes();
      find_substitutes();
      leave_out_each();
    }
    *found_.mutable_cost() = trials_.cost();
    return found_;
  }

 private:
  explore::DecisiveFaults so_far() const {
    explore::DecisiveFaults found = found_;
    found.mutable_sufficient()->Assign(sufficient_.begin(), sufficient_.end());
    if (!sufficient_.empty()) found.set_sufficient_timing(timing_);
    if (found.cause().empty()) found.clear_without_decisive();
    return found;
  }

  bool fails_without_faults() {
    const RunResult result = trials_.run_to_end(trials_.script_with({}));
    *found_.mutable_without_any() = ending_of(result);
    found_.set_none_needed(trials_.shows_failure(result));
    explore::FailureCount& count = *found_.mutable_fault_free_timings();
    while (count.runs() < kMaxTimings && !trials_.has_spent(found_.none_needed() ? 15 : 8)) {
      const RunResult other = trials_.run_to_end(trials_.script_with({}, count.runs() + 1));
      count.set_runs(count.runs() + 1);
      if (!trials_.shows_failure(other)) continue;
      count.set_failed(count.failed() + 1);
      if (!found_.none_needed()) found_.set_sufficient_timing(count.runs());
      found_.set_none_needed(true);
    }
    return found_.none_needed();
  }

  // --- A small sufficient set ---

  // Makes `faults` the sufficient set if they show the failure with the present timing, or with one
  // of `retries` others.
  bool try_sufficient(const FaultSet& faults, uint64_t retries) {
    if (faults.empty() || faults.size() == sufficient_.size()) return false;
    for (uint64_t i = 0; i <= retries && !trials_.has_spent(kEndOfSufficient); ++i) {
      const uint64_t timing = i == 0 ? timing_ : ++timings_used_;
      const run::Script script = trials_.script_with(faults, timing);
      const RunResult result = trials_.run_to_horizon(script);
      if (!trials_.shows_failure(result)) continue;
      FaultSet smaller = fired(faults, script, result);
      if (!difference(anchors_, smaller).empty()) continue;
      sufficient_ = std::move(smaller);
      timing_ = timing;
      return true;
    }
    return false;
  }

  FaultSet fired(const FaultSet& faults, const run::Script& script, const RunResult& result) const {
    const std::set<std::string> stale(result.stale.begin(), result.stale.end());
    const std::vector<ChoiceRecord> choices = choices_from(script);
    const auto planned = static_cast<size_t>(script.fault_size());
    FaultSet kept;
    for (size_t i = 0; i < faults.size(); ++i) {
      if (!stale.contains(i < planned ? run_.faults[faults[i]].line : choices[i - planned].text()))
        kept.push_back(faults[i]);
    }
    return kept;
  }

  // The faults of each kind, the most numerous kind first.
  std::vector<FaultSet> by_kind(const FaultSet& faults) const {
    std::vector<FaultSet> groups;
    for (const uint32_t fault : faults) {
      auto group = std::find_if(groups.begin(), groups.end(), [&](const FaultSet& other) {
        return run_.faults[other.front()].kind == run_.faults[fault].kind;
      });
      (group == groups.end() ? groups.emplace_back() : *group).push_back(fault);
    }
    std::stable_sort(groups.begin(), groups.end(),
                     [](const FaultSet& a, const FaultSet& b) { return a.size() > b.size(); });
    return groups;
  }

  // Calls `attempt` with ever smaller runs of faults that are neighbours in time, the earliest
  // first. `attempt` may remove faults from `faults`, and returns whether it did.
  template <class Attempt>
  void for_pieces(const FaultSet& faults, uint64_t until_percent, Attempt attempt) {
    for (size_t piece = faults.size(); piece > 1;) {
      piece = (std::min(piece, faults.size()) + 1) / 2;
      for (size_t begin = 0; begin < faults.size() && !trials_.has_spent(until_percent);) {
        FaultSet order = latest_first(faults);
        std::reverse(order.begin(), order.end());
        order.resize(std::min(order.size(), begin + piece));
        if (!attempt(sorted({order.begin() + static_cast<ptrdiff_t>(begin), order.end()})))
          begin += piece;
      }
    }
  }

  bool try_without(const FaultSet& removed, uint64_t retries) {
    return try_sufficient(difference(sufficient_, difference(removed, anchors_)), retries);
  }

  FaultSet latest_first(FaultSet faults) const {
    std::stable_sort(faults.begin(), faults.end(), [&](uint32_t a, uint32_t b) {
      return run_.faults[a].begin > run_.faults[b].begin;
    });
    return faults;
  }

  bool is_at_rise(const ScriptFault& fault) const {
    return rise_begin_ <= fault.begin && fault.begin < rise_end_;
  }

  bool fails_without(const FaultSet& faults) {
    return trials_.shows_failure(
        trials_.run_to_horizon(trials_.script_with(difference(sufficient_, faults))));
  }

  // Removes those of `faults` from the sufficient set that follow the last one that is needed, and
  // returns that one. Leaving out late faults disturbs nothing before them, so bisection finds it.
  std::optional<uint32_t> drop_latest_of(FaultSet faults) {
    faults = latest_first(faults);
    const auto latest = [&](size_t count) {
      return sorted({faults.begin(), faults.begin() + static_cast<ptrdiff_t>(count)});
    };
    size_t needless = 0;
    size_t too_many = faults.size() + 1;
    while (needless + 1 < too_many && !(run_.is_slow() && trials_.has_spent(kEndOfSlowBisection))) {
      const size_t middle = (needless + too_many) / 2;
      (fails_without(latest(middle)) ? needless : too_many) = middle;
    }
    if (needless < sufficient_.size()) sufficient_ = difference(sufficient_, latest(needless));
    return needless + 1 == too_many && needless < faults.size() ? std::optional(faults[needless])
                                                                : std::nullopt;
  }

  // Other faults may show the same bug at another place. Two kinds of fault tie the search to this
  // failure: the last lasting fault that it needs, and a single one at the point of no return.
  void find_anchors() {
    FaultSet lasting = sufficient_;
    std::erase_if(lasting, [&](uint32_t fault) { return !run_.faults[fault].lasts; });
    if (const std::optional<uint32_t> needed = drop_latest_of(lasting)) anchors_.push_back(*needed);
    const FaultSet at_rise = trials_.faults_where(
        [&](const ScriptFault& fault) { return !fault.lasts && is_at_rise(fault); });
    if (at_rise.size() > kMaxFaultsAtRise) return;
    for (const uint32_t fault : difference(at_rise, difference(all_, sufficient_))) {
      if (!fails_without({fault})) anchors_ = united(anchors_, {fault});
    }
  }

  bool try_without_faults_after(Time time) {
    return try_without(trials_.faults_where([&](auto& fault) { return fault.begin > time; }), 0);
  }

  void find_sufficient() {
    sufficient_ = all_;
    if (!run_.early_turns.empty()) {
      trials_.skip_late_turns(true);
      if (!try_without_faults_after(run_.early_turns_end)) trials_.skip_late_turns(false);
    }
    try_without_faults_after(run_.failure_time);
    // Programs have thousands of thread switches, and there may be time for only a few runs.
    if (run_.is_slow())
      try_without(trials_.faults_where([](auto& fault) { return !fault.lasts; }), 0);
    find_anchors();
    // A slow search may end with a large set, whose last needed fault is then the best candidate.
    if (run_.is_slow() && sufficient_.size() > kMaxCauses) {
      if (const auto needed = drop_latest_of(sufficient_)) anchors_ = united(anchors_, {*needed});
    }
    // The failing run's own timing keeps the search near its failure, so it is tried out first.
    for (const uint64_t retries : std::set{uint64_t{0}, retries_}) {
      try_without(trials_.faults_where([](auto& fault) { return !fault.lasts; }), 2 * retries);
      for (const FaultSet& group : by_kind(sufficient_)) try_without(group, retries);
    }
    for (size_t before = all_.size() + 1; sufficient_.size() < before;) {
      before = sufficient_.size();
      for_pieces(sufficient_, kEndOfSufficient, [&](const FaultSet& piece) {
        return try_without(piece, piece.size() * 8 >= sufficient_.size() ? retries_ : 0);
      });
    }
    // An anchor, too, may only have shifted the timing, unless the likelihood rises there.
    for (const uint32_t anchor : sufficient_.size() <= kMaxCauses ? anchors_ : FaultSet()) {
      if (has_rise_ && is_at_rise(run_.faults[anchor])) continue;
      std::erase(anchors_, anchor);
      try_without({anchor}, retries_);
    }
    found_.mutable_sufficient()->Assign(sufficient_.begin(), sufficient_.end());
    found_.set_sufficient_timing(timing_);
  }

  // Of a set that stayed large, the last faults before the point of no return without which the
  // failure does not happen. Faults that last come first: single messages mostly shift the timing.
  void choose_causes() {
    causes_ = sufficient_;
    if (causes_.size() > kMaxCauses && run_.is_slow() && !anchors_.empty()) {
      causes_ = anchors_;
    } else if (causes_.size() > kMaxCauses) {
      FaultSet candidates = sufficient_;
      const auto rank = [&](uint32_t position) {
        const ScriptFault& fault = run_.faults[position];
        const bool is_anchor = std::binary_search(anchors_.begin(), anchors_.end(), position);
        return std::tuple(is_anchor, fault.begin <= rise_end_, fault.lasts, fault.begin);
      };
      std::stable_sort(candidates.begin(), candidates.end(),
                       [&](uint32_t a, uint32_t b) { return rank(a) > rank(b); });
      candidates.resize(kMaxCauses);
      causes_.clear();
      for (const uint32_t fault : candidates) {
        if (causes_.size() == kCausesOfLargeSet) break;
        const run::Script script = trials_.script_with(difference(all_, {fault}));
        if (!trials_.shows_failure(trials_.run_to_horizon(script))) causes_.push_back(fault);
      }
      causes_ = sorted(causes_.empty() ? candidates : causes_);
    }
  }

  // --- A set without which the run passes ---

  // Makes `faults` the substitutes if the run passes without them and the causes. Where the run
  // without any fault fails in another way, no more than that can be asked.
  bool try_substitutes(const FaultSet& faults) {
    const RunResult result =
        trials_.run_to_end(trials_.script_with(difference(all_, united(causes_, faults))));
    const bool is_like_fault_free =
        !trials_.shows_failure(result) && verdict_name(result) == found_.without_any().verdict();
    if (!trials_.passes(result) && !is_like_fault_free) return false;
    substitutes_ = faults;
    *found_.mutable_without_decisive() = ending_of(result);
    note_decisive();
    return true;
  }

  void note_decisive() {
    found_.mutable_cause()->Assign(causes_.begin(), causes_.end());
    found_.mutable_substitute()->Assign(substitutes_.begin(), substitutes_.end());
  }

  FaultSet like_a_cause(bool with_same_subject) const {
    const auto is_alike = [&](const ScriptFault& fault) {
      return std::any_of(causes_.begin(), causes_.end(), [&](uint32_t position) {
        const ScriptFault& cause = run_.faults[position];
        return cause.kind == fault.kind && (!with_same_subject || cause.subject == fault.subject);
      });
    };
    return difference(trials_.faults_where(is_alike), causes_);
  }

  void find_substitutes() {
    substitutes_ = difference(all_, causes_);
    *found_.mutable_without_decisive() = found_.without_any();
    note_decisive();  // in case the time ends in the next run
    const FaultSet lasting =
        difference(trials_.faults_where([](auto& fault) { return fault.lasts; }), causes_);
    const FaultSet similar = like_a_cause(true);
    std::vector<FaultSet> guesses{
        {}, similar, like_a_cause(false), lasting, united(similar, lasting)};
    std::stable_sort(guesses.begin(), guesses.end(),
                     [](const FaultSet& a, const FaultSet& b) { return a.size() < b.size(); });
    guesses.erase(std::unique(guesses.begin(), guesses.end()), guesses.end());
    for (const FaultSet& guess : guesses) {
      if (guess.size() == substitutes_.size() || try_substitutes(guess)) break;
    }
    const auto put_back = [&](const FaultSet& faults) {
      return faults.size() < substitutes_.size() && !trials_.has_spent(kEndOfSubstitutes) &&
             try_substitutes(difference(substitutes_, faults));
    };
    for (const FaultSet& group : by_kind(substitutes_)) put_back(group);
    for_pieces(substitutes_, kEndOfSubstitutes, put_back);
  }

  // --- One fault at a time ---

  explore::FailureCount count_timings(const FaultSet& faults, uint64_t timings) {
    explore::FailureCount count;
    while (count.runs() < timings && !trials_.has_spent(100)) {
      count.set_runs(count.runs() + 1);
      const run::Script script = trials_.script_with(faults, timings_used_ + count.runs());
      if (trials_.shows_failure(trials_.run_to_horizon(script)))
        count.set_failed(count.failed() + 1);
    }
    return count;
  }

  void leave_out(uint32_t fault) {
    explore::DecisiveFaults::LeftOut left_out;
    left_out.set_fault(fault);
    if (united(causes_, substitutes_) == FaultSet{fault}) {
      *left_out.mutable_ending() = found_.without_decisive();
      left_out.set_is_necessary(true);
    } else {
      const RunResult result = trials_.run_to_end(trials_.script_with(difference(all_, {fault})));
      *left_out.mutable_ending() = ending_of(result);
      left_out.set_is_necessary(!trials_.shows_failure(result));
    }
    *found_.add_left_out() = std::move(left_out);
  }

  void leave_out_each() {
    for (const uint32_t fault : causes_) {
      if (!trials_.has_spent(105)) leave_out(fault);
    }
    const uint64_t timings =
        std::min(kMaxTimings, trials_.events_left() / trials_.cost_from({}) / (causes_.size() + 1));
    *found_.mutable_sufficient_timings() = count_timings(sufficient_, timings);
    for (explore::DecisiveFaults::LeftOut& left_out : *found_.mutable_left_out()) {
      if (found_.sufficient_timings().failed() == 0) break;
      *left_out.mutable_timings() =
          count_timings(difference(sufficient_, {left_out.fault()}), timings);
    }
    const FaultSet lasting = trials_.faults_where(
        [&](const ScriptFault& fault) { return fault.lasts && fault.begin <= run_.failure_time; });
    const FaultSet others = latest_first(difference(lasting, causes_));
    for (size_t i = 0; i < std::min(others.size(), kMaxOthersLeftOut); ++i) {
      if (!trials_.has_spent(100)) leave_out(others[i]);
    }
  }

  Trials& trials_;
  const FailingRun& run_;
  const bool has_rise_;
  const Time rise_begin_;  // of the likelihood; without a rise, the whole run up to the failure
  const Time rise_end_;
  const FaultSet all_;
  const uint64_t retries_;  // with other timings, for each set that is tried
  FaultSet sufficient_;
  FaultSet anchors_;     // that stay in `sufficient_` while it is made small
  uint64_t timing_ = 0;  // with which `sufficient_` shows the failure
  uint64_t timings_used_ = 0;
  FaultSet causes_;
  FaultSet substitutes_;
  explore::DecisiveFaults found_;
};

}  // namespace

explore::DecisiveFaults find_decisive_faults(Trials& trials,
                                             const explore::Likelihood& likelihood) {
  return FaultSearch(trials, likelihood).search();
}

}  // namespace seedbed
