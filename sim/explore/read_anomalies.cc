#include "sim/explore/read_anomalies.h"

#include <algorithm>
#include <optional>
#include <string_view>

#include "sim/core/component_event.h"

namespace seedbed {
namespace {

// An acknowledged put that gets have missed after kConvergenceTime.
struct Suspect {
  const Entry* put = nullptr;
  const Entry* first_miss = nullptr;
  bool missed_again = false;

  // True if a get that returns `value` shows that the store had kept the put, or its successor.
  bool is_cleared_by(const Entry& value) const {
    return value.invoked < first_miss->invoked && !precedes(value, *put);
  }
};

// The gets and puts of one key.
class KeyAccesses {
 public:
  // Returns nothing if the key cannot be judged.
  static std::optional<KeyAccesses> of(const std::vector<Entry>& entries) {
    KeyAccesses key;
    for (const Entry& entry : entries) {
      if (entry.operation.function == kGet) {
        if (entry.ok()) key.gets_.push_back(&entry);
        continue;
      }
      if (entry.operation.function != kPut) return std::nullopt;
      if (!key.puts_.try_emplace(entry.operation.argument, &entry).second) return std::nullopt;
      if (entry.ok()) key.acknowledged_.push_back(&entry);
    }
    std::ranges::sort(key.gets_, {}, &Entry::invoked);
    std::ranges::sort(key.acknowledged_, {}, &Entry::invoked);
    return key;
  }

  ReadAnomalies count(std::span<const FaultPeriod> faults) const {
    ReadAnomalies found{.reads = gets_.size(), .writes = acknowledged_.size()};
    std::vector<Suspect> suspects;
    for (const Entry* get : gets_) {
      const std::optional<std::string>& value = get->response.output;
      const auto source = value ? puts_.find(*value) : puts_.end();
      if (value && source == puts_.end()) {
        suspects.clear();  // a merged value, such as a set of siblings, may hold any put
        continue;
      }
      const Entry* returned = value ? source->second : nullptr;
      if (returned != nullptr) {
        std::erase_if(suspects, [&](const Suspect& one) { return one.is_cleared_by(*returned); });
      }
      const std::vector<const Entry*> missed = missed_by(*get, returned);
      if (missed.empty()) continue;
      ++found.stale_reads;
      if (!follows_calm(*get, faults)) continue;
      for (const Entry* put : missed) {
        if (get->invoked_at - put->returned_at < kConvergenceTime) continue;
        const auto known = std::ranges::find(suspects, put, &Suspect::put);
        if (known == suspects.end()) {
          suspects.push_back({.put = put, .first_miss = get});
        } else {
          known->missed_again = true;
        }
      }
    }
    found.lost_writes =
        static_cast<uint64_t>(std::ranges::count(suspects, true, &Suspect::missed_again));
    return found;
  }

 private:
  // The puts that began after `returned` (null: the absent value), and were acknowledged before
  // `get` began. A put of unknown outcome may take effect at any time, so no put follows it.
  std::vector<const Entry*> missed_by(const Entry& get, const Entry* returned) const {
    std::vector<const Entry*> missed;
    if (returned != nullptr && !returned->ok()) return missed;
    auto put = returned == nullptr ? acknowledged_.begin()
                                   : std::ranges::upper_bound(acknowledged_, returned->returned, {},
                                                              &Entry::invoked);
    for (; put != acknowledged_.end() && (*put)->invoked < get.invoked; ++put) {
      if (precedes(**put, get)) missed.push_back(*put);
    }
    return missed;
  }

  static bool follows_calm(const Entry& get, std::span<const FaultPeriod> faults) {
    return std::ranges::none_of(faults, [&](const FaultPeriod& fault) {
      return fault.begin <= get.returned_at && fault.end > get.invoked_at - kConvergenceTime;
    });
  }

  std::vector<const Entry*> gets_;                 // that ended ok, by invocation
  std::vector<const Entry*> acknowledged_;         // puts that ended ok, by invocation
  std::map<std::string_view, const Entry*> puts_;  // all puts, by value
};

}  // namespace

ReadAnomalies& ReadAnomalies::operator+=(const ReadAnomalies& other) {
  reads += other.reads;
  stale_reads += other.stale_reads;
  writes += other.writes;
  lost_writes += other.lost_writes;
  return *this;
}

void AnomalyCounter::add(Entry entry) {
  std::string& function = entry.operation.function;
  const size_t prefix = function.rfind(kComponentSeparator) + 1;  // 0 if there is none
  std::vector<Entry>& entries = keys_[{function.substr(0, prefix), entry.operation.key}];
  function.erase(0, prefix);
  // Another operation only makes its key one that cannot be judged, and its values may be large.
  if (function != kGet && function != kPut) entry = {};
  entries.push_back(std::move(entry));
}

ReadAnomalies AnomalyCounter::count(std::span<const FaultPeriod> faults) const {
  ReadAnomalies sum;
  for (const auto& [name, entries] : keys_) {
    if (const auto key = KeyAccesses::of(entries)) sum += key->count(faults);
  }
  return sum;
}

}  // namespace seedbed
