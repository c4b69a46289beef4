// LockManager: locks that are granted strictly in the order in which transactions ask for them,
// which is that of the log (section 3.2). Who stands behind nobody, goes on; so nobody ever waits
// in a circle, and every replica lets conflicting transactions through in the same order.
//
//   LockManager locks(rules);
//   locks.request(first, {.reads = {"x"}, .writes = {"y"}});    // all that it needs, at once
//   locks.request(second, {.reads = {"y"}, .writes = {}});
//   locks.take_granted();                                       // first
//   locks.release(first);
//   locks.take_granted();                                       // second
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "protocols/calvin/core/flat_map.h"
#include "protocols/calvin/core/rules.h"
#include "protocols/calvin/core/types.h"
#include "sim/core/fifo.h"
#include "sim/core/hash_map.h"

namespace seedbed::calvin {

class LockManager {
 public:
  explicit LockManager(Rules rules) : rules_(rules) {}

  // Asks for everything that the transaction touches here: exclusively, if it writes it. Requests
  // must come in the order of the log.
  void request(const TxnId& id, const Footprint& footprint) {
    request(id, footprint, Partition{0}, 1);
  }
  // The same for those of its keys that live in `self`, which is one of so many partitions.
  void request(const TxnId& id, const Footprint& footprint, Partition self, uint32_t partitions);
  // Gives back all that it has.
  void release(const TxnId& id);
  // Those who have all of their locks since the last call.
  std::vector<TxnId> take_granted();
  // The first of those; the others stay.
  std::optional<TxnId> take_next_granted();

  // How many transactions hold or want locks.
  size_t transactions() const { return asked_.size(); }
  uint64_t fingerprint() const;
  bool operator==(const LockManager& other) const;

 private:
  struct Request {
    TxnId id;
    bool writes = false;
    bool granted = false;
    bool operator==(const Request&) const = default;
  };
  using Queue = std::vector<Request>;
  struct Asked {
    std::vector<size_t> queues;  // in which it stands
    size_t missing = 0;          // locks that it has not got yet
  };

  void stand_in_queue(const TxnId& id, Asked& asked, const std::string& key, bool writes);
  void grant(Queue& queue);
  std::vector<std::pair<std::string, Queue>> queues_in_use() const;

  Rules rules_;
  // Queues that are empty stay for a while: the same keys are locked again and again.
  std::vector<Queue> queues_;
  HashMap<std::string, size_t> numbers_;  // of the queues, by their names
  FlatMap<TxnId, Asked> asked_;
  Fifo<TxnId> granted_;
};

}  // namespace seedbed::calvin
