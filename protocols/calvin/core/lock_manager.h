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

#include <map>
#include <string>
#include <vector>

#include "protocols/calvin/core/rules.h"
#include "protocols/calvin/core/types.h"
#include "sim/core/hash_map.h"

namespace seedbed::calvin {

class LockManager {
 public:
  explicit LockManager(Rules rules) : rules_(rules) {}

  // Asks for everything that the transaction touches here: exclusively, if it writes it. Requests
  // must come in the order of the log.
  void request(const TxnId& id, const Footprint& footprint);
  // Gives back all that it has.
  void release(const TxnId& id);
  // Those who have all of their locks since the last call.
  std::vector<TxnId> take_granted();

  // How many transactions hold or want locks.
  size_t transactions() const { return asked_.size(); }
  uint64_t fingerprint() const;
  bool operator==(const LockManager&) const = default;

 private:
  struct Request {
    TxnId id;
    bool writes = false;
    bool granted = false;
    bool operator==(const Request&) const = default;
  };
  using Queue = std::vector<Request>;
  struct Asked {
    std::vector<std::string> queues;  // in which it stands
    size_t missing = 0;               // locks that it has not got yet
    bool operator==(const Asked&) const = default;
  };

  void stand_in_queue(const TxnId& id, Asked& asked, const std::string& key, bool writes);
  void grant(Queue& queue);

  Rules rules_;
  HashMap<std::string, Queue> queues_;
  HashMap<TxnId, Asked> asked_;
  std::vector<TxnId> granted_;
};

}  // namespace seedbed::calvin
