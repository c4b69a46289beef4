// Invariants:
//   1. A request is executed at most once per key. It is undone at most once, and only if executed.
//   2. A request that arrives after its compensation is never executed.
//   3. A request with a stale fencing token changes nothing.
#include "protocols/parts/services/desk.h"

#include <algorithm>
#include <utility>
#include <variant>

namespace seedbed::services {
namespace {

// Returns the numbers of the outbox entries for `key`, which the provider has not yet answered.
std::vector<uint64_t> posts_about(const PackedStore& store, const std::string& key) {
  std::vector<uint64_t> about;
  for (const auto& [number, post] : store.posts()) {
    if (post.key == key) about.push_back(number);
  }
  return about;
}

// One request being handled, and the transaction that it produces.
struct Case {
  const PackedStore& store;
  const Action& action;
  const Request& request;
  const Rules& rules;
  Transaction& transaction;
  Draft rows{store};

  void enter(Status status, std::string reason = {}) {
    transaction.key = request.key;
    transaction.entry = {.status = status, .reason = std::move(reason)};
  }

  Answer perform() {
    if (action.outside) {
      enter(Status::kWaits);
      transaction.posts.push_back(request);
      return Answer::later();
    }
    Answer answer = action.perform(request, rows);
    if (answer.reply != Reply::kDone) rows.take_back();
    if (answer.reply == Reply::kDone) enter(Status::kDone);
    if (answer.reply == Reply::kRefused) enter(Status::kRefused, answer.reason);
    return answer;
  }

  Answer on_perform(const EntryView& entry) {
    switch (entry.status) {
      case Status::kNone: return perform();
      case Status::kWaits: return Answer::later();
      case Status::kDone: return rules.performs_again() ? perform() : Answer::done();
      case Status::kRefused: return Answer::refuse(std::string(entry.reason));
      case Status::kUndoing:
      case Status::kUndone: break;
    }
    return Answer::refuse("it was taken back");
  }

  Answer undo(bool done) {
    if (done && action.undo) action.undo(request, rows);
    enter(action.outside ? Status::kUndoing : Status::kUndone);
    if (!action.outside) return Answer::done();
    transaction.settled = posts_about(store, request.key);
    transaction.posts.push_back(request);
    return Answer::later();
  }

  Answer on_undo(const EntryView& entry) {
    switch (entry.status) {
      case Status::kNone:
        if (rules.undoes_nothing()) return undo(true);
        if (rules.keeps_tombstones()) enter(Status::kUndone, "before it came");
        return Answer::done();
      case Status::kWaits: return undo(false);
      case Status::kDone: return undo(true);
      case Status::kUndoing: return Answer::later();
      case Status::kUndone: return rules.undoes_again() ? undo(true) : Answer::done();
      case Status::kRefused: break;
    }
    return Answer::done();
  }
};

// Builds the transaction in place in the result, which saves moving it.
Verdict decide_action(const PackedStore& store, const Action& action, const Request& request,
                      const Rules& rules) {
  Verdict verdict;
  Case one{.store = store,
           .action = action,
           .request = request,
           .rules = rules,
           .transaction = verdict.transaction.emplace()};
  const EntryView entry = store.entry(request.key);
  verdict.answer = request.undo ? one.on_undo(entry) : one.on_perform(entry);
  one.transaction.rows = one.rows.take_changed();
  one.transaction.token = request.token;
  const bool changes = !one.transaction.key.empty() || request.token > store.token();
  if (!changes) verdict.transaction.reset();
  return verdict;
}

}  // namespace

int64_t Draft::kept(const std::string& row) const {
  if (const auto* table = std::get_if<const RowTable*>(&rows_))
    return (*table)->find(row).value_or(0);
  const Rows& rows = *std::get<const Rows*>(rows_);
  const auto place = rows.find(row);
  return place == rows.end() ? 0 : place->second;
}

int64_t Draft::at(const std::string& row) const {
  const auto changed = changed_.find(row);
  return changed == changed_.end() ? kept(row) : changed->second;
}

void Draft::add(const std::string& row, int64_t amount) {
  const auto [changed, is_new] = changed_.try_emplace(row, 0);
  changed->second += is_new ? kept(row) + amount : amount;
}

int64_t Draft::sum(std::string_view prefix) const {
  int64_t sum = 0;
  const auto add_unchanged = [&](const auto* rows) {
    for (auto row = rows->lower_bound(prefix); row != rows->end(); ++row) {
      const auto& [name, value] = *row;
      if (!name.starts_with(prefix)) break;
      if (!changed_.contains(name)) sum += value;
    }
  };
  std::visit(add_unchanged, rows_);
  for (const auto& [name, value] : changed_) sum += name.starts_with(prefix) ? value : 0;
  return sum;
}

Verdict decide(const PackedStore& store, const Actions& actions, const Request& request,
               const Rules& rules) {
  if (!rules.listens(request.token, store.token()))
    return {{.reply = Reply::kStale, .reason = {}}, {}};
  const auto action = actions.find(request.action);
  if (action == actions.end()) return {Answer::refuse("nobody here does that"), {}};
  return decide_action(store, action->second, request, rules);
}

std::optional<Transaction> settle(const PackedStore& store, const Actions& actions, uint64_t post,
                                  const Answer& answer) {
  const auto place = store.posts().find(post);
  if (place == store.posts().end()) return std::nullopt;
  const Request& request = place->second;
  Transaction transaction;
  transaction.key = request.key;
  transaction.settled = {post};
  Draft rows(store);
  if (request.undo) {
    transaction.entry.status = Status::kUndone;
  } else if (answer.reply == Reply::kDone) {
    transaction.entry.status = Status::kDone;
    (void)actions.at(request.action).perform(request, rows);
  } else {
    transaction.entry = {.status = Status::kRefused, .reason = answer.reason};
  }
  transaction.rows = rows.take_changed();
  return transaction;
}

}  // namespace seedbed::services
