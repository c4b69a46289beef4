// TxnWaitQueue: who waits for each transaction whose record is on this range. Each pusher brings
// the transactions that wait for it in turn, so the lists grow along the edges of the waits-for
// graph. A pusher that finds its pushee among its own dependents is in a deadlock.
//
// Pushers repeat their pushes, and an entry expires unless it is repeated. An entry that is out of
// date can only cause a needless abort.
#pragma once

#include <map>
#include <set>
#include <utility>
#include <vector>

#include "protocols/cockroach/kv/batch.h"
#include "sim/core/time.h"

namespace seedbed::cockroach {

class TxnWaitQueue {
 public:
  static constexpr Duration kLifetime = 100ms;  // of an entry, on a fast network

  explicit TxnWaitQueue(Duration lifetime = kLifetime) : lifetime_(lifetime) {}

  void enqueue(TxnId pusher, const PushTxn& push, NodeTime now) {
    expire(now);
    waiting_[{push.pushee.id, pusher}] = {.dependents = push.dependents, .until = now + lifetime_};
  }

  // The transactions that wait for `pushee`, directly or not, in ascending order.
  std::vector<TxnId> dependents_of(TxnId pushee, NodeTime now) {
    expire(now);
    std::set<TxnId> all;
    for (auto edge = waiting_.lower_bound({pushee, TxnId()});
         edge != waiting_.end() && edge->first.first == pushee; ++edge) {
      all.insert(edge->first.second);
      all.insert(edge->second.dependents.begin(), edge->second.dependents.end());
    }
    return {all.begin(), all.end()};
  }

 private:
  struct Waiter {
    std::vector<TxnId> dependents;
    NodeTime until;
  };

  void expire(NodeTime now) {
    std::erase_if(waiting_, [now](const auto& edge) { return edge.second.until < now; });
  }

  Duration lifetime_;
  std::map<std::pair<TxnId, TxnId>, Waiter> waiting_;  // by pushee and pusher
};

}  // namespace seedbed::cockroach
