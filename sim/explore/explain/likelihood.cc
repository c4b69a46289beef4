#include "sim/explore/explain/likelihood.h"

#include <algorithm>
#include <bit>
#include <iterator>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "sim/core/hash.h"

namespace seedbed {
namespace {

constexpr size_t kCoarseSamples = 5;
constexpr size_t kMaxFineSamples = 20;
constexpr uint64_t kMinFutures = 3;
constexpr uint64_t kMaxFutures = 24;
// With this share of failures from the start, no moment of the run is to blame.
constexpr double kHighBaseRate = 0.7;
constexpr double kSmallestRise = 0.25;
// A rise by fewer futures than this may well be chance.
constexpr double kSignificantFutures = 3;

class LikelihoodSearch {
 public:
  explicit LikelihoodSearch(Trials& trials) : trials_(trials), instants_(trials.run().instants) {}

  explore::Likelihood search() {
    // After the last instant the run has failed.
    samples_[instants_.size()].set_runs(1);
    samples_[instants_.size()].set_failed(1);
    trials_.save_with([this] { return so_far(); });
    sample_coarsely();
    if (!is_common()) bisect();
    return so_far();
  }

 private:
  using Interval = std::pair<size_t, size_t>;               // positions in `instants_`
  using Samples = std::map<size_t, explore::FailureCount>;  // by position

  bool is_common() const { return failed_share(samples_.begin()->second) >= kHighBaseRate; }

  explore::Likelihood so_far() const {
    explore::Likelihood likelihood;
    for (const auto& [position, futures] : samples_) *likelihood.add_sample() = sample_at(position);
    if (const auto rise = is_common() ? std::nullopt : main_rise()) {
      *likelihood.mutable_rise()->mutable_before() = sample_at(rise->first);
      *likelihood.mutable_rise()->mutable_after() = sample_at(rise->second);
    }
    *likelihood.mutable_cost() = trials_.cost();
    return likelihood;
  }

  Time time_at(size_t position) const {
    return position < instants_.size() ? instants_[position].time
                                       : instants_.back().time + Duration(1);
  }

  explore::Likelihood::Sample sample_at(size_t position) const {
    explore::Likelihood::Sample sample;
    sample.set_time_ns(nanoseconds(time_at(position)));
    *sample.mutable_futures() = samples_.at(position);
    return sample;
  }

  // All moments use the same seeds, which makes the differences between them less noisy.
  void sample(size_t position, uint64_t affordable) {
    const Reproducer& reproducer = trials_.run().reproducer;
    explore::FailureCount count;
    if (samples_.contains(position)) count = samples_.at(position);
    const uint64_t futures = std::clamp(affordable, kMinFutures, kMaxFutures);
    while (count.runs() < futures && (count.runs() == 0 || !trials_.has_spent(110))) {
      count.set_runs(count.runs() + 1);
      const uint64_t seed = scramble(mix(reproducer.seed, count.runs()));
      const Time from = trials_.run().script_time(time_at(position));
      if (trials_.fails_after(fresh_branch(reproducer.scenario, from, seed)))
        count.set_failed(count.failed() + 1);
      samples_[position] = count;
    }
  }

  void sample_coarsely() {
    uint64_t cost = 0;
    const auto position = [&](size_t i) { return instants_.size() * i / kCoarseSamples; };
    for (size_t i = 0; i < kCoarseSamples; ++i) cost += trials_.cost_from(instants_[position(i)]);
    const uint64_t futures = trials_.events_left() * 2 / 5 / cost;
    for (size_t i = 0; i < kCoarseSamples && (i == 0 || !trials_.has_spent(70)); ++i) {
      sample(position(i), futures);
    }
  }

  double rise_of(const Interval& interval) const {
    return failed_share(samples_.at(interval.second)) - failed_share(samples_.at(interval.first));
  }

  bool ends_with_failure(const Interval& interval) const {
    return interval.second == instants_.size();
  }

  uint64_t fewest_futures(const Interval& interval) const {
    const uint64_t before = samples_.at(interval.first).runs();
    return ends_with_failure(interval)
               ? before
               : std::min<uint64_t>(before, samples_.at(interval.second).runs());
  }

  bool is_significant(const Interval& interval) const {
    return rise_of(interval) >= kSmallestRise &&
           rise_of(interval) * static_cast<double>(fewest_futures(interval)) >=
               kSignificantFutures - 0.01;
  }

  // Halves the steepest interval that can be halved. If its rise may be chance, both of its ends
  // get more futures instead.
  void bisect() {
    for (size_t i = 0; i < kMaxFineSamples && !trials_.has_spent(100); ++i) {
      Interval steepest{0, 0};
      for (auto next = std::next(samples_.begin()); next != samples_.end(); ++next) {
        const Interval interval{std::prev(next)->first, next->first};
        const bool is_done = interval.second - interval.first == 1 && is_significant(interval);
        if (is_done && !ends_with_failure(interval) && rise_of(interval) >= 0.5) return;
        if (!is_done && rise_of(interval) > rise_of(steepest)) steepest = interval;
      }
      if (rise_of(steepest) < kSmallestRise) return;
      if (!is_significant(steepest)) {
        const uint64_t futures = 2 * fewest_futures(steepest);
        sample(steepest.first, futures);
        if (!ends_with_failure(steepest)) sample(steepest.second, futures);
        continue;
      }
      const size_t width = steepest.second - steepest.first;
      const size_t middle = steepest.first + width / 2;
      const uint64_t steps = std::bit_width(width) + 1;
      sample(middle, trials_.events_left() / steps / trials_.cost_from(instants_[middle]));
    }
  }

  // The shortest interval with at least half of the rise up to the sample before `end`.
  std::optional<Interval> shortest_rise(Samples::const_iterator end) const {
    double peak = 0;
    for (auto one = samples_.begin(); one != end; ++one) {
      peak = std::max(peak, failed_share(one->second));
    }
    const double needed = (peak - failed_share(samples_.begin()->second)) / 2;
    std::optional<Interval> best;
    const auto rank = [&](const Interval& interval) {
      return std::pair(interval.second - interval.first, -rise_of(interval));
    };
    for (auto first = samples_.begin(); first != end; ++first) {
      for (auto second = std::next(first); second != end; ++second) {
        const Interval interval{first->first, second->first};
        if (rise_of(interval) < needed || !is_significant(interval)) continue;
        if (!best || rank(interval) < rank(*best)) best = interval;
      }
    }
    return best;
  }

  // Every run ends with a rise to certainty, so that one counts only if no earlier rise stands out
  // from the start.
  std::optional<Interval> main_rise() const {
    const std::optional<Interval> earlier = shortest_rise(std::prev(samples_.end()));
    if (earlier && is_significant({0, earlier->second})) return earlier;
    return shortest_rise(samples_.end());
  }

  Trials& trials_;
  const std::vector<Instant>& instants_;
  Samples samples_;
};

// Fisher's exact test, one-sided: true if `low` has a significantly lower failure rate than `high`.
bool is_clearly_below(const explore::FailureCount& low, const explore::FailureCount& high) {
  constexpr double kLevel = 0.025;
  const auto choose = [](uint32_t n, uint32_t k) {
    double ways = 1;
    for (uint32_t i = 0; i < k; ++i) ways = ways * (n - i) / (i + 1);
    return ways;
  };
  const uint32_t failed = low.failed() + high.failed();
  double ways = 0;
  for (uint32_t k = high.failed(); k <= std::min(failed, high.runs()); ++k)
    ways += choose(high.runs(), k) * choose(low.runs(), failed - k);
  return ways < kLevel * choose(low.runs() + high.runs(), failed);
}

}  // namespace

bool is_point_of_no_return(const explore::Likelihood& likelihood,
                           const explore::DecisiveFaults& faults, const FailingRun& run) {
  constexpr double kNearlyCertain = 0.75;
  if (!likelihood.has_rise()) return false;
  const auto& before = likelihood.rise().before();
  const auto& after = likelihood.rise().after();
  for (const uint32_t cause : faults.cause()) {
    if (nanoseconds(run.faults[cause].begin) >= after.time_ns()) return false;
  }
  // Every run rises to its failure. That says something only if futures began just before it.
  const int64_t last = nanoseconds(run.instants.back().time);
  if (after.time_ns() > last) return before.time_ns() >= last - last / 100;
  for (const auto& later : likelihood.sample()) {
    if (later.time_ns() > after.time_ns() && failed_share(later.futures()) < 0.5) return false;
  }
  return failed_share(after.futures()) >= kNearlyCertain &&
         is_clearly_below(before.futures(), after.futures());
}

explore::Likelihood estimate_likelihood(Trials& trials) {
  return LikelihoodSearch(trials).search();
}

}  // namespace seedbed
