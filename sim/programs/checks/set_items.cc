#include "sim/programs/checks/set_items.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <utility>

#include "sim/core/join.h"
#include "sim/programs/records/values.h"

namespace seedbed::programs {
namespace {

using FloatSeconds = std::chrono::duration<double>;

bool is_acknowledged_before(const RecordedOperation& add, const RecordedOperation& read) {
  return add.outcome == Outcome::kOk && add.ended->event < read.invoked.event;
}

bool is_of_last_look(const RecordedOperation& read) { return read.is_final && !read.is_superseded; }

double seconds_into_run(const Fact& fact) { return FloatSeconds(fact.time - kStart).count(); }

// The number with the fewest digits from `low` to `high`, which are positive.
double roundest_between(double low, double high) {
  constexpr int kMaxDigits = 9;
  double unit = std::pow(10, std::floor(std::log10(high)));
  for (int digits = 0; digits < kMaxDigits && std::floor(high / unit) * unit < low; ++digits)
    unit /= 10;
  return std::clamp(std::round((low + high) / 2 / unit), std::ceil(low / unit),
                    std::max(std::ceil(low / unit), std::floor(high / unit))) *
         unit;
}

// Null unless the result is a list.
std::shared_ptr<const SetItems::ItemCounts> items_in_result(const RecordedOperation& read) {
  const Json list = value_from(read.result.value_or(""));
  if (!list.is_array()) return nullptr;
  auto counts = std::make_shared<SetItems::ItemCounts>();
  for (const Json& item : list) ++(*counts)[text_of(item)];
  return counts;
}

void keep_worse(std::optional<ItemAnomaly>& worst, std::optional<ItemAnomaly> other) {
  if (other && (!worst || other->kind < worst->kind)) worst = std::move(other);
}

}  // namespace

std::optional<SetItems> SetItems::of(const RecordsView& run,
                                     const std::vector<const RecordedOperation*>& operations,
                                     ParsedReads* parsed) {
  SetItems items(run);
  for (const RecordedOperation* operation : operations) {
    if (operation->function == "add") {
      if (operation->outcome != Outcome::kFail)
        items.sets_[operation->key].adds.emplace(operation->value, operation);
      continue;
    }
    if (operation->function != "read") return std::nullopt;
    if (operation->outcome != Outcome::kOk) continue;
    std::shared_ptr<const ItemCounts> own;
    auto& counts = parsed == nullptr ? own : (*parsed)[operation->ended->event];
    if (counts == nullptr) counts = items_in_result(*operation);
    if (counts == nullptr) return std::nullopt;
    items.sets_[operation->key].reads.push_back({.operation = operation, .counts = counts});
  }
  return items;
}

std::optional<ItemAnomaly> SetItems::worst_anomaly(LastReads last_reads) const {
  std::optional<ItemAnomaly> worst;
  for (const auto& [key, set] : sets_) {
    keep_worse(worst, surplus_in(set));
    keep_worse(worst, missing_in(set, last_reads));
  }
  return worst;
}

bool SetItems::lacks_items(NodeId client) const {
  for (const auto& [key, set] : sets_) {
    for (const Read& read : set.reads) {
      if (read.operation->invoked.node != client || !is_of_last_look(*read.operation)) continue;
      for (const auto& [item, add] : set.adds) {
        if (is_acknowledged_before(*add, *read.operation) && !read.counts->contains(item))
          return true;
      }
    }
  }
  return false;
}

uint64_t SetItems::judged_items() const {
  uint64_t items = 0;
  for (const auto& [key, set] : sets_) {
    for (const auto& [item, add] : set.adds) items += add->outcome == Outcome::kOk ? 1 : 0;
  }
  return items;
}

std::optional<std::string> SetItems::unread_key() const {
  const auto is_last = [](const Read& read) { return is_of_last_look(*read.operation); };
  const auto is_ok = [](const auto& add) { return add.second->outcome == Outcome::kOk; };
  for (const auto& [key, set] : sets_) {
    if (std::ranges::any_of(set.adds, is_ok) && std::ranges::none_of(set.reads, is_last))
      return key;
  }
  return std::nullopt;
}

std::optional<ItemAnomaly> SetItems::surplus_in(const Set& set) const {
  for (const Read& read : set.reads) {
    const Fact& end = *read.operation->ended;
    for (const auto& [item, count] : *read.counts) {
      const auto add = set.adds.lower_bound(item);  // the one that was invoked first
      if (add == set.adds.end() || add->first != item || add->second->invoked.event > end.event) {
        return ItemAnomaly{
            ItemAnomaly::Kind::kPhantom,
            fmt::format("{} is there, but no add of it can have taken effect: {} has it",
                        clean_name(item), words_for(*read.operation)),
            {end},
            "an answer without " + clean_name(item)};
      }
      if (count == 1) continue;
      return ItemAnomaly{ItemAnomaly::Kind::kDuplicate,
                         fmt::format("{} is there {}, in {}", clean_name(item),
                                     count == 2 ? "twice" : fmt::format("{} times", count),
                                     words_for(*read.operation)),
                         {add->second->invoked, end},
                         fmt::format("an answer with {} once", clean_name(item)),
                         add->second};
    }
  }
  return std::nullopt;
}

std::optional<ItemAnomaly> SetItems::missing_in(const Set& set, LastReads last_reads) const {
  const auto is_last = [](const Read& read) { return is_of_last_look(*read.operation); };
  const bool has_final_reads = std::ranges::any_of(set.reads, is_last);
  std::optional<ItemAnomaly> longest_delay;
  Duration longest{};
  for (const auto& [item, add] : set.adds) {
    if (last_reads == LastReads::kFinal && add->is_final) continue;
    const auto lacks_it = [&, &item = item, &add = add](const Read& read) {
      return is_acknowledged_before(*add, *read.operation) && !read.counts->contains(item);
    };
    const auto without = std::find_if(set.reads.rbegin(), set.reads.rend(), lacks_it);
    if (without == set.reads.rend()) continue;
    const auto with = without.base();  // the next read
    if (is_last(*without) ||
        (with == set.reads.end() && (has_final_reads || last_reads == LastReads::kAny)))
      return loss(set, *add, *without);
    const Duration age = without->operation->invoked.time - add->ended->time;
    if (with == set.reads.end() || (longest_delay && age <= longest)) continue;
    longest = age;
    longest_delay = delay(*add, *without, *with);
  }
  return longest_delay;
}

bool SetItems::looks_like_page(const Set& set, const Read& read) {
  const auto size_of = [](const Read& one) { return one.counts->size(); };
  const Read& first_full = *std::ranges::max_element(set.reads, {}, size_of);
  const auto is_between = [&](const auto& entry) {
    const RecordedOperation& add = *entry.second;
    return add.outcome == Outcome::kOk && add.invoked.event > first_full.operation->ended->event &&
           add.ended->event < read.operation->invoked.event;
  };
  return size_of(read) > 1 && size_of(read) == size_of(first_full) &&
         std::ranges::any_of(set.adds, is_between);
}

ItemAnomaly SetItems::loss(const Set& set, const RecordedOperation& add, const Read& read) const {
  const std::string item = clean_name(add.value);
  std::string message = fmt::format(
      "{} is lost: its add by {} had completed at {:.3f}s, and it is missing from {}", item,
      run_->name(add.invoked.node), seconds_into_run(*add.ended), words_for(*read.operation));
  const auto has_it = [&](const Read& other) { return other.counts->contains(add.value); };
  if (const auto seen = std::find_if(set.reads.rbegin(), set.reads.rend(), has_it);
      seen != set.reads.rend())
    message += fmt::format(", although {} had it", words_for(*seen->operation));
  if (looks_like_page(set, read)) {
    message += fmt::format(
        ". No read returned more than {} of the added items: if the list has pages, read them all",
        read.counts->size());
  }
  return {ItemAnomaly::Kind::kLost,
          std::move(message),
          {add.invoked, *add.ended, *read.operation->ended},
          with_missing_items(set, read)};
}

ItemAnomaly SetItems::delay(const RecordedOperation& add, const Read& without,
                            const Read& with) const {
  constexpr double kMicrosecond = 1e-6;
  const auto age_at = [&](const Fact& fact) {
    return std::max(FloatSeconds(fact.time - add.ended->time).count(), kMicrosecond);
  };
  const double low = age_at(without.operation->invoked);
  const double high = std::max(low, age_at(*with.operation->ended));
  const std::string item = clean_name(add.value);
  return {
      ItemAnomaly::Kind::kLate,
      fmt::format("{} is late by {:g} s, not lost: it was missing from {}, {:.3g} s after its add, "
                  "and there after {:.3g} s",
                  item, roundest_between(low, high), words_for(*without.operation), low, high),
      {add.invoked, *add.ended, *without.operation->ended},
      "an answer with " + item};
}

std::string SetItems::with_missing_items(const Set& set, const Read& read) {
  constexpr size_t kMaxNamedItems = 5;
  std::vector<std::string> missing;
  for (const auto& [item, add] : set.adds) {
    if (is_acknowledged_before(*add, *read.operation) && !read.counts->contains(item))
      missing.push_back(clean_name(item));
  }
  missing.erase(std::unique(missing.begin(), missing.end()), missing.end());
  return fmt::format("an answer with {}, which had been acknowledged",
                     join_first(missing, kMaxNamedItems));
}

std::string SetItems::words_for(const RecordedOperation& read) const {
  return fmt::format("read({}) by {} at {:.3f}s", one_line(read.key, 100),
                     run_->name(read.invoked.node), seconds_into_run(*read.ended));
}

}  // namespace seedbed::programs
