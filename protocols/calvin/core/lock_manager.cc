// Invariants:
//   1. Each queue is in log order.
//   2. The granted requests are a prefix of the queue: one writer, or all readers before the first
//      writer.
#include "protocols/calvin/core/lock_manager.h"

#include <algorithm>
#include <utility>

#include "protocols/calvin/core/fingerprint.h"
#include "protocols/calvin/core/partitioning.h"

namespace seedbed::calvin {
namespace {

constexpr size_t kMaxIdleQueues = 1024;

}  // namespace

void LockManager::request(const TxnId& id, const Footprint& footprint, Partition self,
                          uint32_t partitions) {
  if (transactions_.empty() && queues_.size() > kMaxIdleQueues) {
    queues_.clear();
    numbers_.clear();
  }
  Locks& locks = transactions_[id];
  locks.queues.reserve(footprint.reads.size() + footprint.writes.size());
  for (const std::string& key : footprint.reads) {
    if (footprint.writes.contains(key)) continue;
    if (partition_of(key, partitions) == self) enqueue(id, locks, key, false);
  }
  for (const std::string& key : footprint.writes) {
    if (partition_of(key, partitions) != self) continue;
    if (rules_.locks_to_write(footprint.reads.contains(key))) enqueue(id, locks, key, true);
  }
  if (locks.missing == 0) granted_.push_back(id);
}

// A transaction enters each queue at most once.
void LockManager::enqueue(const TxnId& id, Locks& locks, const std::string& key, bool writes) {
  const auto [named, is_new] = numbers_.try_emplace(rules_.queue_of(key), queues_.size());
  if (is_new) queues_.emplace_back();
  Queue& queue = queues_[named->second];
  if (!queue.empty() && queue.back().id == id) return;
  const bool granted = queue.empty() || (!writes && !queue.back().writes && queue.back().granted);
  queue.push_back({.id = id, .writes = writes, .granted = granted});
  locks.queues.push_back(named->second);
  if (!granted) ++locks.missing;
}

void LockManager::grant(Queue& queue) {
  for (Request& request : queue) {
    const bool first = &request == &queue.front();
    if (!first && (request.writes || queue.front().writes)) return;
    if (std::exchange(request.granted, true)) continue;
    if (--transactions_.at(request.id).missing == 0) granted_.push_back(request.id);
  }
}

void LockManager::release(const TxnId& id) {
  auto* const place = transactions_.find(id);
  if (place == transactions_.end()) return;
  for (const size_t number : place->second.queues) {
    Queue& queue = queues_[number];
    std::erase_if(queue, [&](const Request& request) { return request.id == id; });
    grant(queue);
  }
  transactions_.erase(place);
}

std::vector<TxnId> LockManager::take_granted() {
  std::vector<TxnId> granted;
  while (const auto id = take_next_granted()) granted.push_back(*id);
  return granted;
}

std::optional<TxnId> LockManager::take_next_granted() {
  if (granted_.empty()) return std::nullopt;
  const TxnId id = granted_.front();
  granted_.pop_front();
  return id;
}

std::vector<std::pair<std::string, LockManager::Queue>> LockManager::queues_in_use() const {
  std::vector<std::pair<std::string, Queue>> queues;
  for (const auto* named : numbers_.in_order()) {
    if (!queues_[named->second].empty()) queues.emplace_back(named->first, queues_[named->second]);
  }
  return queues;
}

uint64_t LockManager::fingerprint() const {
  Fingerprint print;
  for (const auto& [name, queue] : queues_in_use()) {
    print.add(std::string_view(name));
    for (const Request& request : queue) {
      print.add(request.id);
      print.add((request.writes ? 2 : 0) + (request.granted ? 1 : 0));
    }
  }
  for (const TxnId& id : granted_) print.add(id);
  return print.value();
}

bool LockManager::operator==(const LockManager& other) const {
  const auto same = [](const auto& a, const auto& b) { return a.first == b.first; };
  return rules_ == other.rules_ &&
         std::equal(transactions_.begin(), transactions_.end(), other.transactions_.begin(),
                    other.transactions_.end(), same) &&
         granted_ == other.granted_ && queues_in_use() == other.queues_in_use();
}

}  // namespace seedbed::calvin
