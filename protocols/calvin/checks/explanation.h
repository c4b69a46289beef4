// Explanations: states are compared by their digests, which tell nobody anything. This finds the
// first transaction of which a server has made something else than the order does, and says which
// values these are, who asked for it, and who has made of it what is due.
//
//   auto explanations = setup.views->get<Explanations>(reports);
//   explanations->follow(event);                              // in on_event()
//   if (const auto why = explanations->why(partition)) ...    // "n2 ran transaction 93.0.0, ..."
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocols/calvin/checks/reports.h"
#include "sim/check/checker.h"
#include "sim/core/hash_map.h"

namespace seedbed::calvin {

// "transaction 93.0.0, transfer(a1,a2,30) of c9": with its place in the order.
std::string in_words(const TxnId& id, const Request& request);
// "a1=70, a2=130"; what is there for the protocol itself is named. "nothing" if there is none.
std::string in_words(const Values& changes);
// The same without what is there for the protocol itself.
std::string data_in_words(Values values);

struct Explanation {
  std::string message;
  std::vector<Fact> facts;
  Contrast contrast;
};

class Explanations {
 public:
  // Where a transaction was executed.
  struct Place {
    EventIndex event{};
    Time time{};
    NodeId server{};
  };
  struct Difference {
    TxnId id;
    Place place;
    Values actual;    // of the keys that differ
    Values expected;  // the same
  };

  explicit Explanations(ReportsPtr reports)
      : reports_(std::move(reports)), right_(reports_->order().layout().partitions()) {}

  // Takes in an event, unless it has seen it.
  void follow(const TraceEvent& event);
  // Why a server of that partition does not hold what it should; nothing if each has made of every
  // transaction what the order does.
  std::optional<Explanation> why(Partition partition) const;
  // Why that state, which a server tells, is not what the order makes.
  Explanation why_state(const Report& report) const;

 private:
  void look(const Report& report);
  std::optional<TxnId> last_change(Partition partition, Epoch epoch) const;
  std::string words_of(const TxnId& id, Partition partition) const;
  void note_right(Partition partition, const TxnId& id, std::string_view text,
                  Explanation* why) const;
  std::string what_state_holds(const Report& report, Partition partition) const;
  // Where that request was done before; nothing if it was not.
  std::optional<TxnId> original_of(const TxnId& id) const;

  ReportsPtr reports_;
  // Who was the first to do what is due: by partition, and the number of the transaction.
  std::vector<std::vector<std::optional<Place>>> right_;
  std::map<Partition, Difference> first_;
  HashMap<NodeId, TxnId> latest_;  // that was run there
  EventIndex seen_ = kNoEvent;
};
using ExplanationsPtr = std::shared_ptr<Explanations>;

}  // namespace seedbed::calvin
