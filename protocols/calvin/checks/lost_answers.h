// LostAnswers: what clients were told where replication is asynchronous, and whether it holds. A
// server may answer by batches that never come into the logs: what it says is lost then (CAL-W1).
// Nothing else excuses an answer that the order does not make.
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
  // With those of the order.
  static bool needs(Topic topic);
  // Takes in answers to clients, and what servers execute; ignores other events.
  void follow(const TraceEvent& event);

  // At the end: the first answer that the order does not make, of servers that had executed what no
  // log has; and of the others. Nothing if there is none.
  std::optional<Fact> lost(const Order& order) const { return first(order, true); }
  std::optional<Fact> wrong(const Order& order) const { return first(order, false); }
  uint64_t answers() const { return told_.size(); }

  struct Speculative {
    std::pair<uint32_t, uint64_t> operation;  // the client, and its number
    Fact fact;
  };
  // At the end: all answers of servers that had executed what no log has, in the order of time. The
  // order may give the same answer, but at a later moment than the client was told.
  std::vector<Speculative> speculative(const Order& order) const;

 private:
  // What a server has executed last, since its process began.
  struct Executed {
    Epoch epoch = 0;
    uint64_t order = 0;  // the digest of the order up to there
  };
  struct Told {
    Executed by;
    std::pair<uint32_t, uint64_t> operation;
    std::string answer;
    Fact fact;
  };
  std::optional<Fact> first(const Order& order, bool astray) const;

  std::map<NodeId, Executed> executed_;
  std::map<EventIndex, Told> told_;
};

}  // namespace seedbed::calvin
