// The idempotent request handler of a service. It decides the outcome of a request, given any
// earlier duplicate or compensation (Helland, "Idempotence Is Not a Medical Condition", ACM Queue
// 10(4), 2012). Pure: the result is an answer and a transaction for the store.
//
//   const Actions payment{{"charge", {.perform = charge, .undo = pay_back, .outside = true}}};
//   const Verdict verdict = decide(store, payment, request, Rules());
//   if (verdict.transaction) store.take(kTransaction, encode(*verdict.transaction));
//
// Business logic is a set of functions that change rows. The handler deduplicates requests and
// compensations, so those functions need not.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

#include "protocols/parts/services/packed_store.h"
#include "protocols/parts/services/rules.h"

namespace seedbed::services {

// A store's rows, overlaid with the uncommitted changes of one transaction.
class Draft {
 public:
  explicit Draft(const Rows& rows) : rows_(&rows) {}
  explicit Draft(const PackedStore& store) : rows_(&store.rows()) {}

  int64_t at(const std::string& row) const;
  void add(const std::string& row, int64_t amount);
  // Subtracts `amount` from the row `from`, and adds it to the row `to`.
  void move(const std::string& from, const std::string& to, int64_t amount) {
    add(from, -amount);
    add(to, amount);
  }
  // Returns the sum of all rows whose names start with `prefix`.
  int64_t sum(std::string_view prefix) const;
  const Rows& changed() const { return changed_; }
  // Returns the changed rows, and resets the draft.
  Rows take_changed() { return std::exchange(changed_, {}); }
  // Discards the changes.
  void take_back() { changed_.clear(); }

 private:
  // Returns the committed value of `row`.
  int64_t kept(const std::string& row) const;

  std::variant<const Rows*, const RowTable*> rows_;
  Rows changed_;
};

enum class Reply : uint8_t { kDone = 1, kRefused, kLater, kStale };
struct Answer {
  static Answer done() { return {.reply = Reply::kDone, .reason = {}}; }
  // A final refusal: a retry gets the same answer.
  static Answer refuse(std::string reason) {
    return {.reply = Reply::kRefused, .reason = std::move(reason)};
  }
  // The request cannot be decided yet. Nothing changes, and the caller retries.
  static Answer later() { return {.reply = Reply::kLater, .reason = {}}; }

  bool operator==(const Answer&) const = default;

  Reply reply{};
  std::string reason;
};

struct Action {
  // Executes the request by changing `rows`. The changes are discarded unless the answer is kDone.
  std::function<Answer(const Request& request, Draft& rows)> perform;
  // Compensates `perform`. Null if the action cannot be compensated.
  std::function<void(const Request& request, Draft& rows)> undo = nullptr;
  // True if an external provider executes and compensates the action, under the same idempotency
  // key. `perform` runs when the provider confirms, and `undo` runs when the compensation is
  // requested.
  bool outside = false;
};
using Actions = std::map<std::string, Action>;  // by name

struct Verdict {
  Answer answer;
  std::optional<Transaction> transaction;  // must be durable before the answer is sent
};
// Decides `request`, a step or its compensation, against the state in `store`.
Verdict decide(const PackedStore& store, const Actions& actions, const Request& request,
               const Rules& rules);

// Returns the transaction that records the provider's `answer` (kDone or kRefused) to the outbox
// entry `post`. Returns nothing if that entry has left the outbox.
std::optional<Transaction> settle(const PackedStore& store, const Actions& actions, uint64_t post,
                                  const Answer& answer);

}  // namespace seedbed::services
