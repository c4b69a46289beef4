// Ledger: for each customer, what the clients were told, and what the devices asked of the cart's
// store and of the stock. The checks of a run share it, and judge it at the end.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "protocols/journey/articles.h"
#include "protocols/journey/uses.h"
#include "sim/check/checker.h"
#include "sim/history/operation.h"

namespace seedbed::journey {

// An operation of a device on the cart's store or on the stock.
struct Access {
  enum class Kind : uint8_t { kAuthorize, kLogin, kRead, kWrite };

  Kind kind{};
  Fact invoked;
  Articles articles;               // that it wrote, or read
  bool succeeded = false;          // it ended ok, without a denial or a mismatch
  bool may_have_effect = true;     // false once it is known to have none
  EventIndex returned = kNoEvent;  // kNoEvent while its outcome is unknown
  Time returned_at{};
  bool denied = false;  // the session was not valid
  // On Dynamo: the servers that were asked, how many had to answer, and if one was a fallback.
  std::set<NodeId> replicas;
  uint32_t quorum = 0;
  bool used_fallback = false;
};

struct CustomerLedger {
  // Both are by entry: an article, or "-" and an article for its removal.
  std::map<std::string, Fact> asked;         // the first invocation
  std::map<std::string, Fact> acknowledged;  // the first acknowledgement
  std::vector<Access> cart;                  // in the order of their invocations
  std::vector<Access> stock;
  std::vector<std::pair<Fact, Articles>> carts_read;  // for a checkout
  std::vector<std::pair<Fact, Receipt>> receipts;     // except those of empty carts
  std::vector<EventIndex> handoffs;  // Dynamo moved the cart from one server to another
  EventIndex authenticated{};        // the last time that a device's session was found valid
  std::optional<Fact> served_without_session;
  std::optional<Fact> wrongly_empty;  // a receipt without articles, although no such cart was read
  bool checkout_ended = false;
};

class Ledger {
 public:
  Ledger(const Uses& uses, std::vector<NodeId> devices, Duration excess_delay = {})
      : uses_(uses), devices_(std::move(devices)), excess_delay_(excess_delay) {}

  static EventKinds interests() {
    return EventKinds(EventKind::kInvoke, EventKind::kReturn, EventKind::kProbe, EventKind::kHeal)
        .with(EventKind::kCrash)
        .with(EventKind::kEnd);
  }
  static bool needs(Topic topic);
  // Both ignore an event that they have seen.
  void follow(const TraceEvent& event);
  void follow_used(size_t used, const TraceEvent& event);

  const Uses& uses() const { return uses_; }
  const std::map<std::string, CustomerLedger>& customers() const { return customers_; }
  // True if the device crashed between the two operations.
  bool crashed_between(const Access& earlier, const Access& later) const;
  // When the faults ended; kNever if they have not.
  Time healed() const { return healed_; }
  Time ended() const { return ended_; }
  // By how much a round trip and a sync exceed what the constants of the checks allow for.
  Duration excess_delay() const { return excess_delay_; }

 private:
  struct PendingAccess {
    std::vector<Access>* list;
    size_t index;
  };

  bool is_new(const TraceEvent& event) { return std::exchange(seen_, event.index) != event.index; }
  void follow_answer(const TraceEvent& event);
  void follow_login(const TraceEvent& event);
  void follow_database(const TraceEvent& event);
  Access* open_access(NodeId device, const std::string& key);
  void begin_access(size_t used, const TraceEvent& event);

  Uses uses_;
  std::vector<NodeId> devices_;
  Duration excess_delay_;
  std::map<std::string, CustomerLedger> customers_;
  std::map<uint64_t, std::pair<EventIndex, Operation>> asked_;     // by clients, and not answered
  std::map<std::pair<size_t, uint64_t>, PendingAccess> accesses_;  // by component and operation
  std::map<uint64_t, std::string> authenticating_;  // the customers of open operations on `login`
  std::vector<Fact> crashes_;
  Time healed_ = kNever;
  Time ended_{};
  EventIndex seen_ = kNoEvent;
};

}  // namespace seedbed::journey
