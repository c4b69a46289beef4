#include "protocols/saga/checks/transfers.h"

#include <algorithm>

#include "sim/check/payload.h"
#include "sim/history/history.pb.h"

namespace seedbed::saga {

using services::Status;

namespace {

bool has(const std::vector<Balance>& balances, const std::string& account) {
  return std::any_of(balances.begin(), balances.end(),
                     [&](const Balance& one) { return one.account == account; });
}

}  // namespace

void Transfers::follow(const TraceEvent& event) {
  if (event.index <= seen_ && event.index != kNoEvent) return;
  seen_ = event.index;
  disks_->follow(event);
  for (const Committed& committed : disks_->commits().since(next_commit_)) take(committed);
  if (event.name != kReadAll) return;
  if (event.kind == EventKind::kInvoke) {
    asked_[event.id] = {.invoked = moment_of(event),
                        .in_flight = {in_flight_.begin(), in_flight_.end()},
                        .journeys = journeys_.size()};
  }
  if (event.kind == EventKind::kReturn) take_read(event);
}

// A duplicate execution is a bug that other checks report, and is ignored here.
void Transfers::take(const Committed& committed) {
  const std::string_view key = committed.transaction.key;
  const std::optional<SagaId> id = saga_from(key.substr(0, key.find('/')));
  if (!id) return;
  const auto place = places_.find(*id);
  const Status now = committed.transaction.entry.status;
  if (place == places_.end()) {
    if (!key.ends_with("/reserve") || (now != Status::kDone && now != Status::kRefused)) return;
    judge_cover(*id, now == Status::kDone, committed.moment);
    if (now == Status::kDone) leave(*id, committed.moment);
    return;
  }
  const Transfer& what = journeys_[place->second].what;
  if (now == Status::kUndone) arrive(place->second, what.from, committed.moment);
  if (now == Status::kDone && key.ends_with("/book")) {
    arrive(place->second, what.to, committed.moment);
  }
}

void Transfers::judge_cover(const SagaId& id, bool reserved, const Moment& moment) {
  const Course* course = disks_->courses().find(id);
  const std::optional<Transfer> what = course ? transfer_from(course->input) : std::nullopt;
  if (!what || wrong_decision_) return;
  int64_t covered = opening_balance(what->cover);
  for (const std::string& account : what->cover) {
    const auto held = accounts_.find(account);
    if (held != accounts_.end()) covered += held->second.back().second;
  }
  if (reserved == (covered >= what->amount)) return;
  wrong_decision_ = {.saga = id, .what = *what, .covered = covered, .moment = moment};
}

void Transfers::leave(const SagaId& id, const Moment& moment) {
  const Course* course = disks_->courses().find(id);
  const std::optional<Transfer> what = course ? transfer_from(course->input) : std::nullopt;
  if (!what) return;
  places_[id] = journeys_.size();
  in_flight_.insert(journeys_.size());
  journeys_.push_back({.saga = id, .what = *what, .begun = moment, .over = {}});
  add(what->from, -what->amount, moment.event);
  on_its_way_ += what->amount;
}

void Transfers::arrive(size_t journey, const std::string& account, const Moment& moment) {
  Journey& money = journeys_[journey];
  if (money.over) return;
  money.over = moment;
  in_flight_.erase(journey);
  add(account, money.what.amount, moment.event);
  on_its_way_ -= money.what.amount;
}

void Transfers::add(const std::string& account, int64_t amount, EventIndex since) {
  Held& held = accounts_[account];
  held.emplace_back(since, (held.empty() ? 0 : held.back().second) + amount);
}

// True if the account had `balance` at some moment from the event `since` on.
bool Transfers::held(const Balance& balance, EventIndex since) const {
  const int64_t gained = balance.amount - opening_balance(balance.account);
  const auto account = accounts_.find(balance.account);
  if (account == accounts_.end()) return gained == 0;
  const Held& held = account->second;
  for (auto one = held.rbegin(); one != held.rend(); ++one) {
    if (one->second == gained) return true;
    if (one->first < since) return false;
  }
  return gained == 0;
}

void Transfers::take_read(const TraceEvent& event) {
  const auto asked = asked_.find(event.id);
  const auto* payload = payload_if<history::Operation>(event);
  if (asked == asked_.end() || payload == nullptr) return;
  const Response answer = response_from(outcome_from(event.value), *payload);
  if (!answer.ok()) return;
  BalancesRead read{.invoked = asked->second.invoked,
                    .returned = moment_of(event),
                    .balances = answer.balances,
                    .wrong = {},
                    .missed = {}};
  for (const Balance& balance : read.balances) {
    if (!read.wrong && !held(balance, read.invoked.event)) read.wrong = balance;
  }
  read.in_flight = std::move(asked->second.in_flight);
  for (size_t later = asked->second.journeys; later < journeys_.size(); ++later)
    read.in_flight.push_back(later);
  asked_.erase(asked);
  std::erase_if(read.in_flight, [&](size_t journey) {
    const Transfer& what = journeys_[journey].what;
    return !has(read.balances, what.from) && !has(read.balances, what.to);
  });
  if (!read.in_flight.empty()) read.missed = read.in_flight.back();
  reads_.push_back(std::move(read));
}

bool Transfers::closed(const std::vector<Balance>& accounts) const {
  return std::none_of(journeys_.begin(), journeys_.end(), [&](const Journey& journey) {
    return has(accounts, journey.what.from) != has(accounts, journey.what.to);
  });
}

}  // namespace seedbed::saga
