// Explanations: turns a mismatch of state digests into keys and values. It finds the first
// transaction whose writes on a server differ from those of the serial execution. If there is none,
// it derives the differing keys from the digest (state_difference.h).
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

// Formats a transaction: "transaction 93.0.0, transfer(a1,a2,30) of c9".
std::string in_words(const TxnId& id, const Request& request);
// Formats writes: "a1=70, a2=130", or "nothing". Calvin's own records are described in words.
std::string in_words(const Values& changes);
// Like in_words(), but leaves out Calvin's own records.
std::string data_in_words(Values values);

struct Explanation {
  std::string message;
  std::vector<Fact> facts;
  Contrast contrast;
};

class Explanations {
 public:
  // The server and the event at which a transaction was executed.
  struct Place {
    EventIndex event{};
    Time time{};
    NodeId server{};
  };
  struct Difference {
    TxnId id;
    Place place;
    Values actual;    // the server's writes that the serial execution lacks
    Values expected;  // the serial execution's writes that the server lacks
  };

  explicit Explanations(ReportsPtr reports)
      : reports_(std::move(reports)), right_(reports_->order().layout().partitions()) {}

  // The events and topics that follow() needs, including those of Reports.
  static EventKinds interests() { return Reports::interests().with(EventKind::kSend); }
  static bool needs(Topic topic);
  // Processes `event`, unless it has been processed already.
  void follow(const TraceEvent& event);
  // Describes the first transaction that a server of `partition` executed with wrong writes.
  // Returns nothing if there is none.
  std::optional<Explanation> why(Partition partition) const;
  // Describes how the state in `report` differs from the result of the serial execution.
  Explanation why_state(const Report& report) const;

 private:
  void look(const Report& report);
  std::optional<TxnId> last_change(Partition partition, Epoch epoch) const;
  std::string words_of(const TxnId& id, Partition partition) const;
  void note_right(Partition partition, const TxnId& id, std::string_view text,
                  Explanation* why) const;
  std::string what_state_holds(const Report& report, Partition partition) const;
  // The position at which the operation of `id` was executed earlier; nothing if it was not.
  std::optional<TxnId> original_of(const TxnId& id) const;

  ReportsPtr reports_;
  // The first correct execution of each transaction, by partition and Placed::number.
  std::vector<std::vector<std::optional<Place>>> right_;
  std::map<Partition, Difference> first_;
  HashMap<NodeId, TxnId> latest_;  // the latest transaction that each server has executed
  std::vector<Values> unlogged_;   // writes that were sent without being logged
  EventIndex seen_ = kNoEvent;
};
using ExplanationsPtr = std::shared_ptr<Explanations>;

}  // namespace seedbed::calvin
