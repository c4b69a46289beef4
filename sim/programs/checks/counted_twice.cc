#include "sim/programs/checks/counted_twice.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "sim/check/text.h"
#include "sim/core/join.h"

namespace seedbed::programs {
namespace {

constexpr size_t kMaxRepeatedWrites = 12;
constexpr size_t kMaxAttainableSums = 4096;

using Writes = std::vector<const Entry*>;

// For each sum of some of the `amounts`, the writes of the choice that ends earliest in the list.
std::map<WideNumber, Writes> attainable_sums(const Writes& amounts) {
  std::map<WideNumber, Writes> sums{{0, {}}};
  for (const Entry* write : amounts) {
    if (sums.size() > kMaxAttainableSums) break;
    const std::map<WideNumber, Writes> without = sums;
    for (auto [sum, writes] : without) {
      writes.push_back(write);
      sums.try_emplace(sum + amount_added(*write), std::move(writes));
    }
  }
  return sums;
}

std::string sentence_about(const Writes& writes,
                           const std::function<uint64_t(const Entry&)>& times_sent) {
  std::vector<std::string> names;
  for (const Entry* write : writes) {
    names.push_back(fmt::format("{} by {} at {}", amount_added(*write), client_name(write->client),
                                seconds(write->invoked_at)));
  }
  const bool all_twice =
      std::ranges::all_of(writes, [&](const Entry* write) { return times_sent(*write) == 2; });
  return fmt::format("The difference equals {} sent {}: {}",
                     writes.size() == 1 ? "a write that was"
                                        : fmt::format("{} writes that were each", writes.size()),
                     all_twice ? "twice" : "more than once", join_with(names, ", and "));
}

}  // namespace

CountedTwice find_counted_twice(const CounterSum& sum,
                                const std::function<uint64_t(const Entry&)>& times_sent) {
  if (sum.found <= sum.most()) return {};
  Writes all = sum.sure;
  all.insert(all.end(), sum.open.begin(), sum.open.end());
  std::ranges::sort(all, std::greater(), &Entry::invoked);
  Writes copies;  // a write for each of its further requests
  for (const Entry* write : all) {
    if (copies.size() >= kMaxRepeatedWrites) break;
    copies.insert(copies.end(), std::min<size_t>(times_sent(*write) - 1, kMaxRepeatedWrites),
                  write);
  }
  const std::map<WideNumber, Writes> surpluses = attainable_sums(copies);
  const std::map<WideNumber, Writes> of_open = attainable_sums(sum.open);
  // The read may or may not have seen each open write. A repeated one must have been seen.
  for (auto seen = of_open.rbegin(); seen != of_open.rend(); ++seen) {
    const auto surplus = surpluses.find(sum.found - sum.certain - seen->first);
    if (surplus == surpluses.end()) continue;
    const auto was_seen = [&](const Entry* write) {
      return std::ranges::count(sum.open, write) == 0 ||
             std::ranges::count(seen->second, write) > 0;
    };
    Writes writes(surplus->second.rbegin(), surplus->second.rend());
    if (!std::ranges::all_of(writes, was_seen)) continue;
    writes.erase(std::unique(writes.begin(), writes.end()), writes.end());
    return {sentence_about(writes, times_sent), writes};
  }
  return {};
}

}  // namespace seedbed::programs
