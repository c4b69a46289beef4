#include "sim/explore/campaign/extremes.h"

#include <algorithm>
#include <tuple>

namespace seedbed {
namespace {

constexpr int64_t kNone = -1;

int64_t stored(const std::optional<Duration>& duration) {
  return duration ? duration->count() : kNone;
}

std::optional<Duration> duration_from(int64_t stored) {
  if (stored == kNone) return std::nullopt;
  return Duration(stored);
}

bool comes_before(const Extreme& a, const Extreme& b) {
  return std::tie(a.subject, a.name) < std::tie(b.subject, b.name);
}

void merge(Extreme& all, const Extreme& more) {
  all.times += more.times;
  all.longest = std::max(all.longest, more.longest);
  all.oldest_copy = std::max(all.oldest_copy, more.oldest_copy);  // nullopt compares lowest
  for (size_t i = 0; i < Extreme::kMoments; ++i) {
    const Deaths& deaths = more.deaths[i];
    if (deaths.nearest) all.deaths[i].add(deaths.times, *deaths.nearest);
  }
}

}  // namespace

void Deaths::add(uint64_t more, Duration distance) {
  times += more;
  nearest = std::min(nearest.value_or(distance), distance);
}

void merge(Extremes& all, const Extremes& more) {
  for (const Extreme& extreme : more) {
    const auto place = std::lower_bound(all.begin(), all.end(), extreme, comes_before);
    if (place == all.end() || comes_before(extreme, *place)) {
      all.insert(place, extreme);
    } else {
      merge(*place, extreme);
    }
  }
}

void store(const Extremes& extremes, google::protobuf::RepeatedPtrField<explore::Extreme>* into) {
  for (const Extreme& extreme : extremes) {
    explore::Extreme& entry = *into->Add();
    entry.set_subject(static_cast<uint32_t>(extreme.subject));
    entry.set_name(extreme.name);
    entry.set_times(extreme.times);
    entry.set_longest_ns(extreme.longest.count());
    entry.set_oldest_copy_ns(stored(extreme.oldest_copy));
    for (const Deaths& deaths : extreme.deaths) {
      explore::Death& death = *entry.add_death();
      death.set_times(deaths.times);
      death.set_nearest_ns(stored(deaths.nearest));
    }
  }
}

Extremes extremes_from(const google::protobuf::RepeatedPtrField<explore::Extreme>& stored) {
  Extremes extremes;
  for (const explore::Extreme& entry : stored) {
    Extreme& extreme = extremes.emplace_back();
    extreme.subject = static_cast<Extreme::Subject>(entry.subject());
    extreme.name = entry.name();
    extreme.times = entry.times();
    extreme.longest = Duration(entry.longest_ns());
    extreme.oldest_copy = duration_from(entry.oldest_copy_ns());
    for (size_t i = 0; i < Extreme::kMoments && i < static_cast<size_t>(entry.death_size()); ++i) {
      const explore::Death& death = entry.death(static_cast<int>(i));
      extreme.deaths[i] = {.times = death.times(), .nearest = duration_from(death.nearest_ns())};
    }
  }
  return extremes;
}

}  // namespace seedbed
