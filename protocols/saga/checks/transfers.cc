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
  if (event.kind == EventKind::kInvoke) asked_[event.id] = moment_of(event);
  if (event.kind == EventKind::kReturn) take_read(event);
}

// Whatever a branch does twice is wrong, and is not counted.
void Transfers::take(const Committed& committed) {
  const std::string_view key = committed.transaction.key;
  const std::optional<SagaId> id = saga_from(key.substr(0, key.find('/')));
  if (!id) return;
  const auto place = places_.find(*id);
  const Status now = committed.transaction.entry.status;
  if (place == places_.end()) {
    if (now == Status::kDone && key.ends_with("/reserve")) leave(*id, committed.moment);
    return;
  }
  const Transfer& what = journeys_[place->second].what;
  if (now == Status::kUndone) arrive(place->second, what.from, committed.moment);
  if (now == Status::kDone && key.ends_with("/book")) {
    arrive(place->second, what.to, committed.moment);
  }
}

void Transfers::leave(const SagaId& id, const Moment& moment) {
  const Course* course = disks_->courses().find(id);
  const std::optional<Transfer> what = course ? transfer_from(course->input) : std::nullopt;
  if (!what) return;
  places_[id] = journeys_.size();
  journeys_.push_back({.saga = id, .what = *what, .begun = moment, .over = {}});
  add(what->from, -what->amount, moment.event);
  on_its_way_ += what->amount;
}

void Transfers::arrive(size_t journey, const std::string& account, const Moment& moment) {
  Journey& money = journeys_[journey];
  if (money.over) return;
  money.over = moment;
  add(account, money.what.amount, moment.event);
  on_its_way_ -= money.what.amount;
}

void Transfers::add(const std::string& account, int64_t amount, EventIndex since) {
  Held& held = accounts_[account];
  held.emplace_back(since, (held.empty() ? 0 : held.back().second) + amount);
}

// Whether it was so at some moment from there on.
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
  BalancesRead read{.invoked = asked->second,
                    .returned = moment_of(event),
                    .balances = answer.balances,
                    .wrong = {},
                    .missed = {}};
  for (const Balance& balance : read.balances) {
    if (!read.wrong && !held(balance, read.invoked.event)) read.wrong = balance;
  }
  const auto missed =
      std::find_if(journeys_.rbegin(), journeys_.rend(), [&](const Journey& journey) {
        const bool concerns =
            has(read.balances, journey.what.from) || has(read.balances, journey.what.to);
        return concerns && (!journey.over || journey.over->event >= read.invoked.event);
      });
  if (missed != journeys_.rend()) {
    read.missed = static_cast<size_t>(missed.base() - journeys_.begin()) - 1;
  }
  reads_.push_back(std::move(read));
}

bool Transfers::closed(const std::vector<Balance>& accounts) const {
  return std::none_of(journeys_.begin(), journeys_.end(), [&](const Journey& journey) {
    return has(accounts, journey.what.from) != has(accounts, journey.what.to);
  });
}

}  // namespace seedbed::saga
