#include "sim/check/workloads/bank.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/check/entry_fact.h"
#include "sim/core/join.h"

namespace seedbed {
namespace {

bool shows_balances(const Entry& entry) {
  return entry.operation.function == kReadAll && entry.ok();
}

bool withdraws(const Entry& entry) { return entry.operation.function == kWithdraw; }

// The (source, destination) accounts of all transfers that may have taken effect.
using Transfers = std::set<std::pair<std::string, std::string>>;

Transfers transfers(const History& history) {
  Transfers pairs;
  for (const Entry& entry : history.entries()) {
    const bool moves = entry.operation.function == kTransfer && entry.outcome() != Outcome::kFail;
    if (moves) pairs.emplace(entry.operation.key, entry.operation.argument);
  }
  return pairs;
}

// Whether no transfer crosses the boundary of `accounts`.
bool closed(const std::vector<std::string>& accounts, const Transfers& pairs) {
  const std::set<std::string_view> all(accounts.begin(), accounts.end());
  return std::none_of(pairs.begin(), pairs.end(), [&](const auto& pair) {
    return all.contains(pair.first) != all.contains(pair.second);
  });
}

// The groups of accounts that back some withdrawal.
std::set<std::vector<std::string>> backings(const History& history) {
  std::set<std::vector<std::string>> sets;
  for (const Entry& entry : history.entries()) {
    if (withdraws(entry)) sets.insert(entry.operation.accounts);
  }
  return sets;
}

std::set<std::string> accounts_of(const std::set<std::vector<std::string>>& sets, size_t least) {
  std::set<std::string> accounts;
  for (const std::vector<std::string>& one : sets) {
    if (one.size() >= least) accounts.insert(one.begin(), one.end());
  }
  return accounts;
}

const Balance* find(const std::vector<Balance>& balances, const std::string& account) {
  const auto place = std::find_if(balances.begin(), balances.end(), [&](const Balance& balance) {
    return balance.account == account;
  });
  return place == balances.end() ? nullptr : &*place;
}

// The total balance of `accounts`; nullopt if one of them was not read.
std::optional<int64_t> sum_of(const std::vector<Balance>& balances,
                              const std::vector<std::string>& accounts) {
  int64_t sum = 0;
  for (const std::string& account : accounts) {
    const Balance* balance = find(balances, account);
    if (balance == nullptr) return std::nullopt;
    sum += balance->amount;
  }
  return sum;
}

// Withdrawals by the group of accounts that backs them.
using BackedWithdrawals = std::map<std::vector<std::string>, std::vector<const Entry*>>;

// The groups whose first account is among the balances.
std::vector<const BackedWithdrawals::value_type*> groups_begun_by(
    const std::vector<Balance>& balances, const BackedWithdrawals& withdrawals) {
  std::vector<const BackedWithdrawals::value_type*> groups;
  for (const Balance& balance : balances) {
    for (auto group = withdrawals.lower_bound({balance.account});
         group != withdrawals.end() && group->first.front() == balance.account; ++group) {
      groups.push_back(&*group);
    }
  }
  return groups;
}

// Sorts facts by event. Operations that never returned come last.
std::vector<Fact> in_order(std::vector<Fact> facts) {
  const auto place = [](const Fact& fact) {
    return fact.event == kNoEvent ? EventIndex{UINT64_MAX} : fact.event;
  };
  std::stable_sort(facts.begin(), facts.end(),
                   [&](const Fact& a, const Fact& b) { return place(a) < place(b); });
  return facts;
}

std::string list(const std::vector<std::string>& names) { return join_with(names, " and "); }

// Whether `entry` is a withdrawal that may have taken effect before `read` returned.
bool may_have_paid(const Entry& entry, const Entry& read) {
  return withdraws(entry) && !entry.response.is_insufficient() &&
         entry.outcome() != Outcome::kFail && entry.invoked < read.returned;
}

// Withdrawals from an account, as a read sees them.
struct Withdrawn {
  int64_t surely = 0;            // total completed before the read began
  std::set<int64_t> perhaps{0};  // every possible total of the other withdrawals
  std::vector<Fact> facts;
};

// Enumerating sums is cheap: the workload keeps opening accounts, so each has few withdrawals.
Withdrawn withdrawn(const std::vector<const Entry*>& from_it, const Entry& read) {
  Withdrawn seen;
  for (const Entry* entry : from_it) {
    if (!may_have_paid(*entry, read)) continue;
    seen.facts.push_back(entry_fact(*entry));
    if (precedes(*entry, read)) {
      seen.surely += entry->operation.amount;
      continue;
    }
    std::set<int64_t> with_it;
    for (const int64_t sum : seen.perhaps) with_it.insert(sum + entry->operation.amount);
    seen.perhaps.merge(with_it);
  }
  return seen;
}

// The transfers from and to one account, as the reads of a history see them one after the other.
class AccountTransfers {
 public:
  void add(const Entry& transfer, int64_t amount) { all_.push_back({&transfer, amount}); }

  // Reads must come in the order of their invocations.
  void advance_to(const Entry& read) {
    for (; next_ < all_.size() && all_[next_].entry->invoked < read.returned; ++next_) {
      open_.push_back(all_[next_]);
    }
    std::erase_if(open_, [&](const Change& change) {
      if (!precedes(*change.entry, read)) return false;
      settled_ += change.amount;
      return true;
    });
  }

  // The sum of the transfers that had returned when the read began.
  int64_t settled() const { return settled_; }
  // True if a transfer may or may not be visible to the read.
  bool is_uncertain(const Entry& read) const {
    return !open_.empty() && open_.front().entry->invoked < read.returned;
  }
  // The subset sums of the uncertain transfers, limited to a few hundred.
  std::set<int64_t> possible_sums(const Entry& read) const {
    constexpr size_t kMostSums = 512;
    constexpr size_t kMostTransfers = 64;
    std::set<int64_t> sums{0};
    for (size_t i = 0; i < std::min(open_.size(), kMostTransfers); ++i) {
      if (sums.size() >= kMostSums || open_[i].entry->invoked >= read.returned) break;
      std::set<int64_t> with_it;
      for (const int64_t sum : sums) with_it.insert(sum + open_[i].amount);
      sums.merge(with_it);
    }
    return sums;
  }
  // The last two transfers that began before the read returned.
  std::vector<const Entry*> latest(const Entry& read) const {
    size_t end = next_;
    while (end > 0 && all_[end - 1].entry->invoked >= read.returned) --end;
    std::vector<const Entry*> entries;
    for (size_t i = end - std::min<size_t>(end, 2); i < end; ++i) entries.push_back(all_[i].entry);
    return entries;
  }

 private:
  struct Change {
    const Entry* entry;
    int64_t amount;
  };

  std::vector<Change> all_;   // in the order of their invocations
  size_t next_ = 0;           // transfers before this index are open or settled
  std::vector<Change> open_;  // in the same order
  int64_t settled_ = 0;
};
using TransfersByAccount = std::map<std::string, AccountTransfers>;

TransfersByAccount transfers_by_account(const History& history) {
  TransfersByAccount accounts;
  for (const Entry& entry : history.entries()) {
    const Operation& asked = entry.operation;
    const bool moved = asked.function == kTransfer && entry.outcome() != Outcome::kFail &&
                       !entry.response.is_insufficient();
    if (!moved) continue;
    accounts[asked.key].add(entry, -asked.amount);
    accounts[asked.argument].add(entry, asked.amount);
  }
  return accounts;
}

// By how much each balance of a read differs from what the settled transfers give.
using Deviations = std::map<std::string, int64_t>;

// The accounts on which the wrong sum of a read can have arisen. If the sum has changed since
// `before`, the last wrong read of these accounts, an older deviation does not explain it.
std::vector<std::string> suspect_accounts(const TransfersByAccount& accounts, const Entry& read,
                                          Deviations& before) {
  Deviations now;
  int64_t change = 0;
  for (const Balance& balance : read.response.balances) {
    const std::string& name = balance.account;
    now[name] = balance.amount - opening_balance(name) - accounts.at(name).settled();
    change += now[name] - before[name];
  }
  std::vector<std::string> suspects;
  for (const auto& [name, deviation] : now) {
    const int64_t known = change == 0 ? 0 : before[name];
    if (deviation != known || accounts.at(name).is_uncertain(read)) suspects.push_back(name);
  }
  before = std::move(now);
  return suspects;
}

// For a read with a wrong total: the wrong balances and their expected values.
struct WrongBalances {
  std::vector<Fact> facts;
  Contrast contrast;
};

WrongBalances wrong_balances(const TransfersByAccount& accounts, const Entry& read, int64_t sum,
                             int64_t opening) {
  WrongBalances wrong;
  std::string held;
  std::string due;
  for (const Balance& balance : read.response.balances) {
    const AccountTransfers& account = accounts.at(balance.account);
    const int64_t surely = opening_balance(balance.account) + account.settled();
    if (account.possible_sums(read).contains(balance.amount - surely)) continue;
    held += fmt::format("{}{}={}", held.empty() ? "" : " ", balance.account, balance.amount);
    due += fmt::format("{}{}={}{}", due.empty() ? "" : " ", balance.account, surely,
                       account.is_uncertain(read) ? " (or as transfers left it meanwhile)" : "");
    for (const Entry* transfer : account.latest(read)) {
      const Fact fact = entry_fact(*transfer);
      const bool known = std::any_of(wrong.facts.begin(), wrong.facts.end(),
                                     [&](const Fact& other) { return other.event == fact.event; });
      if (!known && wrong.facts.size() < 6) wrong.facts.push_back(fact);
    }
  }
  wrong.contrast.actual = fmt::format("{} together{}", sum, held.empty() ? "" : ", with " + held);
  wrong.contrast.expected =
      fmt::format("{} together{}", opening,
                  due.empty() ? "" : ", with " + due + ", by the transfers that clients know of");
  wrong.facts.push_back(entry_fact(read));
  wrong.facts = in_order(std::move(wrong.facts));
  return wrong;
}

}  // namespace

void ConservationChecker::judge(const History& history) {
  const std::set<std::string> paying = accounts_of(backings(history), 1);
  const Transfers pairs = transfers(history);
  std::optional<TransfersByAccount> accounts;                 // made for the first violation
  std::map<std::vector<std::string>, Deviations> deviations;  // by the accounts of a read
  // Most reads are of the same accounts as the read before.
  const std::vector<std::string>* last_asked = nullptr;
  bool keeps_its_sum = false;
  for (const Entry& entry : history.entries()) {
    if (!shows_balances(entry)) continue;
    const std::vector<std::string>& asked = entry.operation.accounts;
    if (last_asked == nullptr || *last_asked != asked) {
      const auto pays = [&](const std::string& account) { return paying.contains(account); };
      keeps_its_sum = std::none_of(asked.begin(), asked.end(), pays) && closed(asked, pairs);
      last_asked = &asked;
    }
    if (!keeps_its_sum) continue;
    evaluated();
    int64_t opening = 0;
    for (const std::string& account : asked) opening += opening_balance(account);
    int64_t sum = 0;
    for (const Balance& balance : entry.response.balances) sum += balance.amount;
    if (sum == opening) continue;
    if (!accounts) accounts = transfers_by_account(history);
    for (const Balance& balance : entry.response.balances) {
      (*accounts)[balance.account].advance_to(entry);
    }
    WrongBalances wrong = wrong_balances(*accounts, entry, sum, opening);
    wrong.contrast.keys = suspect_accounts(*accounts, entry, deviations[asked]);
    if (wrong.contrast.keys.empty()) wrong.contrast.keys = asked;
    wrong.contrast.decided = entry_fact(entry);
    conclude(CheckStatus::kViolation,
             fmt::format("all accounts together hold {}, and once held {}", sum, opening),
             std::move(wrong.facts), entry.returned, std::move(wrong.contrast));
    if (violated()) return;
  }
}

void NoNegativeChecker::judge(const History& history) {
  const std::set<std::string> backed = accounts_of(backings(history), 2);
  for (const Entry& entry : history.entries()) {
    if (!shows_balances(entry)) continue;
    for (const Balance& balance : entry.response.balances) {
      if (backed.contains(balance.account)) continue;
      evaluated();
      if (balance.amount >= 0) continue;
      conclude(CheckStatus::kViolation,
               fmt::format("the account {} holds {}", balance.account, balance.amount),
               {entry_fact(entry)}, entry.returned,
               {.actual = fmt::format("{}={}", balance.account, balance.amount),
                .expected = "0 or more: a withdrawal that is not covered is refused",
                .keys = {balance.account}});
      if (violated()) return;
    }
  }
}

void BackingChecker::judge(const History& history) {
  BackedWithdrawals withdrawals;
  for (const Entry& entry : history.entries()) {
    const std::vector<std::string>& accounts = entry.operation.accounts;
    if (withdraws(entry) && accounts.size() >= 2) withdrawals[accounts].push_back(&entry);
  }
  for (const Entry& entry : history.entries()) {
    if (!shows_balances(entry)) continue;
    for (const auto* group : groups_begun_by(entry.response.balances, withdrawals)) {
      const std::vector<std::string>& accounts = group->first;
      const auto sum = sum_of(entry.response.balances, accounts);
      if (!sum) continue;
      evaluated();
      if (*sum >= 0) continue;
      std::vector<Fact> facts;
      for (const Entry* other : group->second) {
        if (may_have_paid(*other, entry)) facts.push_back(entry_fact(*other));
      }
      facts.push_back(entry_fact(entry));
      conclude(
          CheckStatus::kViolation, fmt::format("{} hold {} together", list(accounts), *sum),
          in_order(std::move(facts)), entry.returned,
          {.actual =
               fmt::format("{} together, after withdrawals that were each allowed alone", *sum),
           .expected = "0 or more: the later withdrawal had to see the earlier, and be refused",
           .keys = accounts});
      if (violated()) return;
    }
  }
}

void PaidOnceChecker::judge(const History& history) {
  std::map<std::string, std::vector<const Entry*>> withdrawals;
  for (const Entry& entry : history.entries()) {
    if (withdraws(entry)) withdrawals[entry.operation.key].push_back(&entry);
  }
  for (const auto& [from, to] : transfers(history)) {
    withdrawals.erase(from);
    withdrawals.erase(to);
  }
  for (const Entry& entry : history.entries()) {
    if (!shows_balances(entry)) continue;
    for (const Balance& balance : entry.response.balances) {
      const auto from_it = withdrawals.find(balance.account);
      if (from_it == withdrawals.end()) continue;
      evaluated();
      Withdrawn seen = withdrawn(from_it->second, entry);
      const int64_t missing = opening_balance(balance.account) - balance.amount - seen.surely;
      if (seen.perhaps.contains(missing)) continue;
      const int64_t paid = opening_balance(balance.account) - seen.surely;
      seen.facts.push_back(entry_fact(entry));
      conclude(
          CheckStatus::kViolation,
          fmt::format("the account {} holds {}; after what machines have paid it ought to hold "
                      "{}{}",
                      balance.account, balance.amount, paid,
                      seen.perhaps.size() > 1 ? ", or less if more was paid meanwhile" : ""),
          in_order(std::move(seen.facts)), entry.returned,
          {.actual = fmt::format("{}={}", balance.account, balance.amount),
           .expected =
               fmt::format("{}={}, by the withdrawals that clients know of", balance.account, paid),
           .keys = {balance.account}});
      if (violated()) return;
    }
  }
}

}  // namespace seedbed
