#include "protocols/calvin/core/scheduler.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "protocols/calvin/core/fingerprint.h"
#include "sim/core/hash.h"

namespace seedbed::calvin {

uint64_t digest_of_order(uint64_t before, uint64_t sum) { return mix(before, sum); }
uint64_t digest_added(Partition from, uint64_t batch) { return mix(number(from), batch); }

void Scheduler::begin_behind(Epoch epoch, uint64_t order) {
  *this = Scheduler(partitions_, rules_);
  taken_ = epoch;
  order_ = order;
}

void Scheduler::add(Partition from, EpochPart batch, bool settled) {
  if (batch.epoch <= taken_) {
    if (settled) settle(from, batch);
    return;
  }
  std::vector<Arrived>& arrived = waiting_[batch.epoch];
  arrived.reserve(partitions_);
  const auto before = std::find_if(arrived.begin(), arrived.end(),
                                   [&](const Arrived& other) { return other.from == from; });
  if (before == arrived.end()) {
    const auto is_later = [&](const Arrived& other) { return from < other.from; };
    const auto place = rules_.merges_in_one_order()
                           ? std::find_if(arrived.begin(), arrived.end(), is_later)
                           : arrived.end();
    arrived.insert(place, {.from = from, .batch = std::move(batch), .settled = settled});
  } else if (settled && !before->settled) {
    *before = {.from = from, .batch = std::move(batch), .settled = true};
  }
}

// Compares a committed batch with the speculative batch that was scheduled in its place, if any.
void Scheduler::settle(Partition from, const EpochPart& batch) {
  const auto epoch = unsettled_.find(batch.epoch);
  if (epoch == unsettled_.end()) return;
  const auto digest = epoch->second.find(from);
  if (digest == epoch->second.end()) return;
  if (digest->second != batch.digest) invalidated_ = true;
  epoch->second.erase(digest);
  if (epoch->second.empty()) unsettled_.erase(epoch);
}

std::optional<EpochPart> Scheduler::next(bool late) {
  auto* const place = waiting_.begin();
  const size_t there = waiting_.empty() || place->first != taken_ + 1 ? 0 : place->second.size();
  if (!rules_.may_take(there, partitions_, late)) return std::nullopt;
  EpochPart epoch{.epoch = ++taken_, .transactions = {}};
  uint64_t sum = 0;
  for (Arrived& arrived : place->second) {
    sum += digest_added(arrived.from, arrived.batch.digest);
    if (!arrived.settled) unsettled_[taken_].emplace(arrived.from, arrived.batch.digest);
    std::vector<Sequenced>& more = arrived.batch.transactions;
    if (epoch.transactions.empty()) epoch.transactions.swap(more);
    std::move(more.begin(), more.end(), std::back_inserter(epoch.transactions));
  }
  epoch.digest = order_ = digest_of_order(order_, sum);
  waiting_.erase(place);
  return epoch;
}

Epoch Scheduler::first_missing(Partition from) const {
  for (const auto& [epoch, digests] : unsettled_) {
    if (digests.contains(from)) return epoch;
  }
  Epoch epoch = taken_ + 1;
  for (const auto& [there, batches] : waiting_) {
    const bool has = std::any_of(batches.begin(), batches.end(), [&](const Arrived& arrived) {
      return arrived.from == from && arrived.settled;
    });
    if (there != epoch || !has) break;
    ++epoch;
  }
  return epoch;
}

uint64_t Scheduler::fingerprint() const {
  Fingerprint print;
  print.add(taken_);
  print.add(order_);
  for (const auto& [epoch, batches] : waiting_) {
    for (const Arrived& arrived : batches) {
      print.add(epoch);
      print.add(arrived.settled ? 1 : 0);
      print.add(number(arrived.from));
      for (const Sequenced& one : arrived.batch.transactions) print.add(one);
    }
  }
  return print.value();
}

}  // namespace seedbed::calvin
