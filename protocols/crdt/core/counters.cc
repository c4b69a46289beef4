#include "protocols/crdt/core/counters.h"

#include <charconv>
#include <utility>

namespace seedbed::crdt {
namespace {

int64_t amount_of(const Entry& entry) {
  int64_t amount = 0;
  std::from_chars(entry.value.data(), entry.value.data() + entry.value.size(), amount);
  return amount;
}

int64_t sum_of(const Entries& entries) {
  int64_t sum = 0;
  for (const Entry& entry : entries) sum += amount_of(entry);
  return sum;
}

Part added_to_own_sum(const Entries& entries, int64_t amount, ReplicaId replica) {
  Part part;
  for (const Entry& entry : entries) {
    if (entry.dot.replica != replica) continue;
    amount += amount_of(entry);
    part.taken.push_back(entry.dot);
  }
  part.put = std::to_string(amount);
  return part;
}

}  // namespace

int64_t TotalCounter::value() const { return sum_of(entries_); }

Change TotalCounter::add(int64_t amount, ReplicaId replica) const {
  return {{path_, added_to_own_sum(entries_, amount, replica)}};
}

int64_t ResettableCounter::value() const { return sum_of(entries_); }

Change ResettableCounter::add(int64_t amount, ReplicaId replica) const {
  if (!rules_.counts_one_by_one()) return {{path_, added_to_own_sum(entries_, amount, replica)}};
  return {{path_, Part{.taken = {}, .put = std::to_string(amount)}}};
}

Change ResettableCounter::reset() const {
  Part part;
  for (const Entry& entry : entries_) part.taken.push_back(entry.dot);
  Change change;
  change.emplace(path_, std::move(part));
  return change;
}

}  // namespace seedbed::crdt
