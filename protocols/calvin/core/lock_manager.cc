// Invariants:
//   1. A queue is in the order of the log.
//   2. What is granted in a queue is its beginning: one who writes, or some who read.
#include "protocols/calvin/core/lock_manager.h"

#include <algorithm>
#include <utility>

#include "protocols/calvin/core/fingerprint.h"

namespace seedbed::calvin {

void LockManager::request(const TxnId& id, const Footprint& footprint) {
  Asked& asked = asked_[id];
  asked.queues.reserve(footprint.reads.size() + footprint.writes.size());
  for (const std::string& key : footprint.reads) {
    if (!footprint.writes.contains(key)) stand_in_queue(id, asked, key, false);
  }
  for (const std::string& key : footprint.writes) {
    if (rules_.locks_to_write(footprint.reads.contains(key))) stand_in_queue(id, asked, key, true);
  }
  if (asked.queues.empty()) granted_.push_back(id);
  for (const std::string& name : asked.queues) grant(queues_.at(name));
}

// Once is enough.
void LockManager::stand_in_queue(const TxnId& id, Asked& asked, const std::string& key,
                                 bool writes) {
  std::string name = rules_.queue_of(key);
  Queue& queue = queues_[name];
  if (!queue.empty() && queue.back().id == id) return;
  queue.push_back({.id = id, .writes = writes});
  asked.queues.push_back(std::move(name));
  ++asked.missing;
}

void LockManager::grant(Queue& queue) {
  for (Request& request : queue) {
    const bool first = &request == &queue.front();
    if (!first && (request.writes || queue.front().writes)) return;
    if (std::exchange(request.granted, true)) continue;
    if (--asked_.at(request.id).missing == 0) granted_.push_back(request.id);
  }
}

void LockManager::release(const TxnId& id) {
  const auto place = asked_.find(id);
  if (place == asked_.end()) return;
  const Asked asked = std::move(place->second);
  asked_.erase(id);
  for (const std::string& name : asked.queues) {
    Queue& queue = queues_.at(name);
    std::erase_if(queue, [&](const Request& request) { return request.id == id; });
    grant(queue);
    if (queue.empty()) queues_.erase(name);
  }
}

std::vector<TxnId> LockManager::take_granted() { return std::exchange(granted_, {}); }

uint64_t LockManager::fingerprint() const {
  Fingerprint print;
  for (const auto* named : queues_.in_order()) {
    const auto& [name, queue] = *named;
    print.add(std::string_view(name));
    for (const Request& request : queue) {
      print.add(request.id);
      print.add((request.writes ? 2 : 0) + (request.granted ? 1 : 0));
    }
  }
  for (const TxnId& id : granted_) print.add(id);
  return print.value();
}

}  // namespace seedbed::calvin
