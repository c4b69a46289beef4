// LostAnswers: compares the answers given under asynchronous replication with the committed order.
// A server may answer from a batch that is never committed, and that answer is lost (CAL-W1).
// Nothing else excuses a wrong answer.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "protocols/calvin/checks/order.h"
#include "sim/check/checker.h"

namespace seedbed::calvin {

class LostAnswers {
 public:
  static EventKinds interests() {
    return Order::interests().with(EventKind::kSend).with(EventKind::kStart);
  }
  // Includes the topics that Order needs.
  static bool needs(Topic topic);
  // Records answers to clients and the epochs that servers schedule. Ignores other events.
  void follow(const TraceEvent& event);

  // Call these after the last event. Each returns the first answer that differs from the serial
  // execution, if any: lost() among the servers that had executed an uncommitted batch, and wrong()
  // among the others.
  std::optional<Fact> lost(const Order& order) const { return first(order, true); }
  std::optional<Fact> wrong(const Order& order) const { return first(order, false); }
  uint64_t answers() const { return sent_.size(); }

  struct Speculative {
    std::pair<uint32_t, uint64_t> operation;  // client, operation number
    Fact fact;
  };
  // Call this after the last event. Returns all answers of servers that had executed a batch which
  // was never committed, in time order. The serial execution may give the same answer, but at a
  // later moment than the client received it.
  std::vector<Speculative> speculative(const Order& order) const;

 private:
  // The last epoch that a server has scheduled in its current incarnation.
  struct Executed {
    Epoch epoch = 0;
    uint64_t order = 0;  // the digest of the order through `epoch`
  };
  struct Answer {
    Executed by;
    std::pair<uint32_t, uint64_t> operation;
    std::string answer;
    Fact fact;
  };
  std::optional<Fact> first(const Order& order, bool diverged) const;

  std::map<NodeId, Executed> executed_;
  std::map<EventIndex, Answer> sent_;
};

}  // namespace seedbed::calvin
