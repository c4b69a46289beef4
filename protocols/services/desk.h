// The desk of a service: decides what a request comes to, whatever came before it: a copy of it,
// its own cancellation, an answer that got lost. Pure: what it decides is a transaction for the
// store.
//
//   const Actions payment{{"charge", {.perform = charge, .undo = pay_back, .outside = true}}};
//   const Verdict verdict = decide(store, payment, request, Rules());
//   if (verdict.transaction) store.take(kTransaction, encode(*verdict.transaction));
//
// What a service does is written as functions that change rows. That each happens once, or is taken
// back, is none of their business.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

#include "protocols/services/packed_store.h"
#include "protocols/services/rules.h"
#include "protocols/services/store.h"

namespace seedbed::services {

// The rows of a store, and what a transaction will change of them.
class Draft {
 public:
  explicit Draft(const Rows& rows) : rows_(&rows) {}
  explicit Draft(const PackedStore& store) : rows_(&store.rows()) {}

  int64_t at(const std::string& row) const;
  void add(const std::string& row, int64_t amount);
  // What one row loses, the other one gains.
  void move(const std::string& from, const std::string& to, int64_t amount) {
    add(from, -amount);
    add(to, amount);
  }
  // Of all rows whose names begin so.
  int64_t sum(std::string_view prefix) const;
  const Rows& changed() const { return changed_; }
  // The same, for a transaction; the draft begins anew.
  Rows take_changed() { return std::exchange(changed_, {}); }
  void take_back() { changed_.clear(); }

 private:
  // What the row holds without the changes.
  int64_t kept(const std::string& row) const;

  std::variant<const Rows*, const RowTable*> rows_;
  Rows changed_;
};

enum class Reply : uint8_t { kDone = 1, kRefused, kLater, kStale };
struct Answer {
  static Answer done() { return {.reply = Reply::kDone, .reason = {}}; }
  // For good.
  static Answer refuse(std::string reason) {
    return {.reply = Reply::kRefused, .reason = std::move(reason)};
  }
  // It cannot be said yet. Nothing changes, and whoever asks will ask again.
  static Answer later() { return {.reply = Reply::kLater, .reason = {}}; }

  bool operator==(const Answer&) const = default;

  Reply reply{};
  std::string reason;
};

struct Action {
  // Changes rows, or says why not: then what it has changed does not count.
  std::function<Answer(const Request& request, Draft& rows)> perform;
  // Takes back what `perform` has done. Without, it cannot be taken back.
  std::function<void(const Request& request, Draft& rows)> undo = nullptr;
  // Somebody outside does it, and takes it back, under the same key. The rows change when he has
  // done it, and when he is asked to take it back.
  bool outside = false;
};
using Actions = std::map<std::string, Action>;  // by name

struct Verdict {
  Answer answer;
  std::optional<Transaction> transaction;  // to be durable before anybody is answered
};
Verdict decide(const Store& store, const Actions& actions, const Request& request,
               const Rules& rules);
Verdict decide(const PackedStore& store, const Actions& actions, const Request& request,
               const Rules& rules);

// Somebody outside has answered a post, kDone or kRefused. Nothing if the post is gone.
std::optional<Transaction> settle(const Store& store, const Actions& actions, uint64_t post,
                                  const Answer& answer);
std::optional<Transaction> settle(const PackedStore& store, const Actions& actions, uint64_t post,
                                  const Answer& answer);

}  // namespace seedbed::services
