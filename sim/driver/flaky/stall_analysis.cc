// A stall that must be long waits for some timer. That alone does not make it a tight timeout: the
// other thread of a race may have to wake from a sleep. The two differ in what an earlier stall of
// the same thread does:
//
//                                     all of the delay there    most of it there, the rest here
//   before the timer starts           passes                    passes
//   before the window of a race       passes                    fails
//   within the window; being late     fails                     fails
//
// Only a race has places of the second kind, at which a longer delay cures the failure. The window
// of a tight timeout begins where its timer starts.
#include "sim/driver/flaky/stall_analysis.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <optional>
#include <utility>
#include <vector>

#include "sim/core/stall_event.h"
#include "sim/driver/flaky/worker_json.h"
#include "sim/explore/worker_process.h"
#include "sim/os/supervisor/stalls/stall_experiment.h"
#include "sim/run/roles/scenario_inputs.h"

namespace seedbed {
namespace {

using guest::StallExperiment;

// Such a stall only lets other threads go first. It covers the few short sleeps with which a
// runtime such as Go's hands work to another thread.
// The shortest stall is found to one part in this many, or to the slack of a timer.
constexpr uint64_t kStallPrecision = 32;
constexpr uint64_t kStallResolutionUs = 50;
// What a split leaves in place must exceed the error of timers that count whole milliseconds.
constexpr uint64_t kRestOfSplitUs = 2000;
constexpr size_t kMaxAnalysedStalls = 6;
constexpr size_t kMaxWakeUpsTried = 3;

std::vector<int> lines_of_stalls(const run::Script& script) {
  std::vector<int> lines;
  for (int line = 0; line < script.choice_size(); ++line) {
    if (script.choice(line).site() == kStallEvent) lines.push_back(line);
  }
  return lines;
}

uint64_t length_of_stall(const run::ChosenFault& stall) {
  return stall.has_value() ? stall.value() : 1;
}

run::Script with_stall_length(run::Script script, int line, uint64_t microseconds) {
  script.mutable_choice(line)->set_value(microseconds);
  return script;
}

struct StallTrial {
  // The stall of that line of a script; null if the run has not reached it.
  const StallExperiment::ChosenStall* find(const run::ChosenFault& line) const {
    const auto found = std::ranges::find_if(stalls, [&](const auto& stall) {
      return stall.visit == line.ordinal() && line.scope().ends_with(" " + stall.point);
    });
    return found == stalls.end() ? nullptr : &*found;
  }

  bool fails = false;   // like the original
  bool passes = false;  // neither holds if it ends in a third way
  size_t stale_lines = 0;
  std::vector<StallExperiment::Place> places;
  std::vector<StallExperiment::ChosenStall> stalls;
};

class StallAnalyst {
 public:
  StallAnalyst(Runner& runner, Reproducer failure, const MessageSocket& parent)
      : runner_(runner), failure_(std::move(failure)), parent_(parent) {}

  void analyse() {
    if (!shorten_all_at_once()) {
      if (lines_of_stalls(failure_.script).size() > kMaxAnalysedStalls)
        return conclude(FailureKind::kUndecided, "too many stalls are left after shrinking");
      merge_stalls();
      for (const int line : lines_of_stalls(failure_.script)) shorten(line);
    }
    is_shortest_ = true;
    publish();
    describe_late_threads();
    classify();
  }

 private:
  // What a stall at an earlier place of the same thread shows.
  enum class Earlier : uint8_t {
    kFails,         // with all of the delay there
    kBeforeRace,    // a delay there counts, but a longer one cures the failure
    kBeforeTimer,   // a delay there postpones the timer too
    kBlocksOthers,  // as kFails, once the other threads get a turn at the original place
    kUnclear,       // for example, the delay does not last until the original stall
  };
  struct LongStall {
    int line = 0;
    uint64_t length_us = 0;
    uint64_t switch_us = 0;  // the part of it that the interpreter needs to change threads
    Duration begin{};
  };

  StallTrial run_trial(const run::Script& script, size_t place = 0, uint64_t added_us = 0) {
    StallExperiment experiment({place, std::chrono::microseconds(added_us)}, has_more_places_);
    Scenario watched = failure_.scenario;
    own_inputs(watched).stall_experiment = &experiment;
    const RunResult result = runner_.run(watched, failure_.seed, {.script = &script});
    return {.fails = shows(result, failure_),
            .passes = result.verdict == Verdict::kPass,
            .stale_lines = result.stale.size(),
            .places = experiment.places(),
            .stalls = experiment.stalls()};
  }

  // The stalls themselves are often deep in a library, which tells the user nothing.
  void describe_late_threads() {
    StallExperiment experiment({});
    experiment.describe_late_threads();
    Scenario watched = failure_.scenario;
    own_inputs(watched).stall_experiment = &experiment;
    if (!shows(runner_.run(watched, failure_.seed, {.script = &failure_.script}), failure_)) return;
    for (const auto& [id, late] : experiment.late_threads()) {
      if (late.sleep.empty()) continue;
      lateness_ += fmt::format(
          "Thread {}{} was late, and the sleep in {} ended first. ", late.lineage,
          late.runs.empty() ? "" : fmt::format(", which runs {},", late.runs), late.sleep);
    }
  }

  bool adopt_if_it_fails(run::Script script) {
    StallTrial trial = run_trial(script);
    if (!trial.fails || trial.stale_lines > 0) return false;
    failure_.script = std::move(script);
    best_ = std::move(trial);
    publish();
    return true;
  }

  void publish() const {
    const std::string bytes = failure_.script.SerializeAsString();
    parent_.send(to_message({{"script", std::vector<uint8_t>(bytes.begin(), bytes.end())},
                             {"is_shortest", is_shortest_},
                             {"kind", static_cast<int>(kind_)},
                             {"lateness", lateness_},
                             {"evidence", evidence_}}));
  }

  void conclude(FailureKind kind, std::string evidence) {
    kind_ = kind;
    evidence_ = std::move(evidence);
    publish();
  }

  bool shorten_all_at_once() {
    run::Script script = failure_.script;
    for (const int line : lines_of_stalls(script)) script.mutable_choice(line)->set_value(1);
    return adopt_if_it_fails(std::move(script));
  }

  // Several stalls may only add up to one delay.
  void merge_stalls() {
    const std::vector<int> lines = lines_of_stalls(failure_.script);
    if (lines.size() < 2) return;
    uint64_t sum = 0;
    for (const int line : lines) sum += length_of_stall(failure_.script.choice(line));
    for (size_t kept = lines.size(); kept-- > 0;) {
      run::Script script = with_stall_length(failure_.script, lines[kept], sum + kRestOfSplitUs);
      for (size_t i = lines.size(); i-- > 0;) {
        if (i != kept) script.mutable_choice()->DeleteSubrange(lines[i], 1);
      }
      if (adopt_if_it_fails(std::move(script))) return;
    }
  }

  void shorten(int line) {
    const auto fails_with = [&](uint64_t microseconds) {
      return adopt_if_it_fails(with_stall_length(failure_.script, line, microseconds));
    };
    uint64_t passing = 1;
    uint64_t failing = length_of_stall(failure_.script.choice(line));
    if (lines_of_stalls(failure_.script).size() > 1 && fails_with(1)) return;
    while (failing > passing + std::max(failing / kStallPrecision, kStallResolutionUs)) {
      auto middle = static_cast<uint64_t>(
          std::sqrt(static_cast<double>(passing) * static_cast<double>(failing)));
      if (passing < kShortStallUs && kShortStallUs < failing) middle = kShortStallUs;
      (fails_with(middle) ? failing : passing) = middle;
    }
  }

  // With few places, a timer and the window of a race could seem to begin together.
  void choose_places() {
    has_more_places_ = true;
    StallTrial trial = run_trial(failure_.script);
    has_more_places_ = trial.fails && trial.stale_lines == 0;
    if (has_more_places_) best_ = std::move(trial);
    if (!best_) best_ = run_trial(failure_.script);
  }

  void classify() {
    if (longest_stall_us(failure_.script) <= kShortStallUs) {
      return conclude(FailureKind::kRace,
                      "It is enough that other threads go first, and no timeout has to expire.");
    }
    choose_places();
    const std::vector<int> lines = lines_of_stalls(failure_.script);
    size_t switches = 0;  // the stalls that only let other threads go first
    size_t delays = 0;
    for (const int line : lines) {
      const uint64_t length = length_of_stall(failure_.script.choice(line));
      const StallExperiment::ChosenStall* const seen = best_->find(failure_.script.choice(line));
      if (seen == nullptr) continue;
      const auto switch_us = static_cast<uint64_t>(seen->switch_interval / 1us);
      if (length <= kShortStallUs || length <= switch_us + switch_us / 10) {
        ++switches;
        continue;
      }
      const FailureKind kind =
          move_earlier({line, length, switch_us, best_->places[seen->place].time}, seen->place);
      if (kind == FailureKind::kRace) {
        return conclude(kind,
                        "Another thread wakes up during the stall and overtakes the stalled one. "
                        "The same delay at an earlier place does no harm.");
      }
      delays += kind == FailureKind::kTightTimeout ? 1 : 0;
    }
    if (switches == lines.size()) {
      conclude(FailureKind::kRace,
               "It is enough that the interpreter changes threads, which takes its switch "
               "interval.");
    } else if (delays == lines.size()) {
      conclude_timeout();
    } else {
      conclude(FailureKind::kUndecided,
               switches > 0 && delays > 0
                   ? "the failure needs both a late thread and an order of threads"
                   : "no earlier stall of the same thread had a comparable effect");
    }
  }

  void conclude_timeout() {
    conclude(FailureKind::kTightTimeout,
             "Only the length of the delay matters, and not its place while the timer runs.");
  }

  // Tries the thread's last wake-ups, and then bisects for the beginning of the window.
  FailureKind move_earlier(const LongStall& stall, size_t own_place) {
    const std::vector<StallExperiment::Place>& all = best_->places;
    std::vector<size_t> places;
    for (size_t place = 0; place <= own_place; ++place) {
      if (all[place].thread == all[own_place].thread) places.push_back(place);
    }
    const auto is_wake_up = [&](size_t i) {
      return i == 0 || all[places[i]].time - all[places[i - 1]].time >
                           std::chrono::microseconds(kShortStallUs);
    };
    size_t failing = places.size() - 1;
    size_t passing = failing;
    size_t late_wake_ups = 0;
    Earlier found = Earlier::kFails;
    while (found == Earlier::kFails && failing > 0 && late_wake_ups < kMaxWakeUpsTried) {
      for (passing = failing - 1; !is_wake_up(passing);) --passing;
      found = try_earlier(stall, places[passing]);
      if (found != Earlier::kFails) break;
      failing = passing;
      ++late_wake_ups;
      // This stands if the time ends before the remaining experiments.
      if (lines_of_stalls(failure_.script).size() == 1) conclude_timeout();
    }
    const size_t wake_up = passing;
    const Earlier at_wake_up = found;
    while (found != Earlier::kBeforeRace && passing + 1 < failing) {
      const size_t middle = (passing + failing) / 2;
      const Earlier there = try_earlier(stall, places[middle]);
      (there == Earlier::kFails ? failing : passing) = middle;
      if (there != Earlier::kFails) found = there;
      if (found != Earlier::kBlocksOthers || passing + 1 < failing || passing == wake_up) continue;
      // The window reaches further back, behind that lock.
      failing = std::exchange(passing, wake_up);
      found = at_wake_up;
    }
    if (found == Earlier::kBeforeRace) return FailureKind::kRace;
    return late_wake_ups > 0 || found == Earlier::kBeforeTimer ? FailureKind::kTightTimeout
                                                               : FailureKind::kUndecided;
  }

  Earlier try_earlier(const LongStall& stall, size_t place) {
    const uint64_t wait = stall.length_us - stall.switch_us;  // until the timer expires
    const uint64_t rest = std::min(std::max(wait / 8, kRestOfSplitUs), wait / 2);
    const uint64_t most = wait - rest * 2 / 3;
    const uint64_t all = stall.length_us + rest + kShortStallUs;
    run::Script without = failure_.script;
    without.mutable_choice()->DeleteSubrange(stall.line, 1);
    const StallTrial moved = run_trial(without, place, all);
    if (moved.fails) return Earlier::kFails;
    if (!moved.passes) return Earlier::kUnclear;
    const StallTrial split = run_trial(
        with_stall_length(failure_.script, stall.line, rest + stall.switch_us), place, most);
    if (!split.fails) {
      const auto* const seen = split.find(failure_.script.choice(stall.line));
      const bool is_late =
          seen != nullptr &&
          split.places[seen->place].time >= stall.begin + std::chrono::microseconds(most * 7 / 8);
      return split.passes && is_late ? Earlier::kBeforeTimer : Earlier::kUnclear;
    }
    // At `place` the thread may hold a lock, and so keep the other from noticing that it is late.
    const StallTrial yielding =
        run_trial(with_stall_length(failure_.script, stall.line, kShortStallUs), place, all);
    if (yielding.fails) return Earlier::kBlocksOthers;
    // Another stall that the delay has displaced could also explain the pass.
    const bool has_other_stalls = moved.stalls.size() + 1 == best_->stalls.size();
    return yielding.passes && has_other_stalls ? Earlier::kBeforeRace : Earlier::kUnclear;
  }

  Runner& runner_;
  Reproducer failure_;
  const MessageSocket& parent_;
  std::optional<StallTrial> best_;  // the run of `failure_`, once it has been made
  bool has_more_places_ = false;
  bool is_shortest_ = false;
  FailureKind kind_ = FailureKind::kUndecided;
  std::string evidence_;
  std::string lateness_;  // sentences, each with a space behind it
};

std::string sentences_of(const StallAnalysis& analysis) {
  if (analysis.kind == FailureKind::kRace)
    return "This is a race: the failure needs an order of threads. " + analysis.evidence;
  if (analysis.kind == FailureKind::kTightTimeout) {
    return fmt::format("This is a tight timeout: the test fails if a thread is {} late. {}",
                       stall_length_text(longest_stall_us(analysis.script)), analysis.evidence);
  }
  return fmt::format("Seedbed cannot tell whether this is a race or a tight timeout: {}.",
                     analysis.evidence.empty() ? "the experiments ended early (--shrink-time)"
                                               : analysis.evidence);
}

}  // namespace

std::string to_string(FailureKind kind) {
  switch (kind) {
    case FailureKind::kRace: return "race";
    case FailureKind::kNoStall: return "no_stall";
    case FailureKind::kTightTimeout: return "tight_timeout";
    case FailureKind::kUndecided: break;
  }
  return "undecided";
}

StallAnalysis analyse_stalls(Runner& runner, const Reproducer& failure,
                             const std::function<bool()>& must_stop) {
  const std::string last = last_message_of(
      [&](const MessageSocket& parent) { StallAnalyst(runner, failure, parent).analyse(); },
      must_stop);
  StallAnalysis analysis{.script = failure.script};
  std::string lateness;
  if (!last.empty()) {
    const WorkerJson known = WorkerJson::parse(last);
    const std::vector<uint8_t> bytes = known.at("script");
    (void)analysis.script.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()));
    analysis.is_shortest = known.at("is_shortest");
    analysis.kind = static_cast<FailureKind>(known.at("kind").get<int>());
    analysis.evidence = known.at("evidence");
    lateness = known.at("lateness");
  }
  analysis.evidence = lateness + sentences_of(analysis);
  return analysis;
}

uint64_t longest_stall_us(const run::Script& script) {
  uint64_t longest = 0;
  for (const int line : lines_of_stalls(script))
    longest = std::max(longest, length_of_stall(script.choice(line)));
  return longest;
}

std::string stall_length_text(uint64_t microseconds) {
  return fmt::format("{}.{:03} ms", microseconds / 1000, microseconds % 1000);
}

}  // namespace seedbed
