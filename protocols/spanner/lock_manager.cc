#include "protocols/spanner/lock_manager.h"

#include <iterator>
#include <utility>

namespace seedbed::spanner {

using locks::LockMode;

LockManager::LockManager(const Context& context, const Leader& leader, WoundLogged wound_logged)
    : context_(context),
      leader_(leader),
      wound_logged_(std::move(wound_logged)),
      last_token_(context.group.lease().sequence << 32) {}

TransactionPtr LockManager::find(const locks::TxnId& id) const {
  const auto found = transactions_.find(id);
  return found == transactions_.end() ? nullptr : found->second;
}

TransactionPtr LockManager::open(const locks::Age& age) {
  TransactionPtr& transaction = transactions_[age.id];
  if (transaction == nullptr) {
    transaction = std::make_shared<OpenTransaction>(
        OpenTransaction{.age = age, .lock_token = ++last_token_, .heard = context_.env.now()});
  }
  return transaction;
}

TransactionPtr LockManager::restore(const Prepare& prepare) {
  TransactionPtr transaction = open(prepare.age);
  transaction->phase = Phase::kLogged;
  transaction->coordinator = prepare.coordinator;
  if (!context_.rules.restores_prepared_locks() || !context_.rules.takes_locks()) {
    return transaction;
  }
  const auto take = [&](const std::string& key, LockMode mode) {
    INVARIANT(table_.acquire(prepare.age, key, mode).granted,
              "two prepared transactions have conflicting locks");
  };
  for (const std::string& key : prepare.read_locks) take(key, LockMode::kShared);
  for (const auto& [key, value] : prepare.writes) take(key, LockMode::kExclusive);
  return transaction;
}

// A repeated request may wait beside the first one, so any fiber may find the transaction queued.
bool LockManager::lock(const TransactionPtr& transaction, const std::string& key, LockMode mode,
                       NodeTime deadline) {
  const locks::TxnId id = transaction->age.id;
  const Phase phase = transaction->phase;
  if (phase == Phase::kEnded) return false;
  while (context_.rules.takes_locks() && !table_.holds(id, key, mode)) {
    if (!table_.waits(id)) {
      for (const locks::TxnId& victim : table_.acquire(transaction->age, key, mode).wounded) {
        wound(transactions_.at(victim));
      }
    }
    const auto is_over = [&] { return transaction->phase != phase || !table_.waits(id); };
    if (!leader_.await(is_over, deadline) || transaction->phase != phase) return false;
  }
  return true;
}

void LockManager::wound(const TransactionPtr& victim) {
  if (victim->phase != Phase::kLogged) {
    context_.env.reached("spanner.wounded");
    end(*victim);
  } else if (!std::exchange(victim->is_wounded, true)) {
    wound_logged_(victim);
  }
}

std::vector<std::string> LockManager::read_locks(const OpenTransaction& transaction) const {
  std::vector<std::string> keys;
  for (locks::Lock& lock : table_.held_by(transaction.age.id)) {
    if (lock.mode == LockMode::kShared) keys.push_back(std::move(lock.key));
  }
  return keys;
}

void LockManager::end(OpenTransaction& transaction) {
  if (std::exchange(transaction.phase, Phase::kEnded) == Phase::kEnded) return;
  transaction.heard = context_.env.now();
  table_.release(transaction.age.id);
  context_.changed.notify_all();
}

void LockManager::abort(OpenTransaction& transaction) {
  if (transaction.phase != Phase::kLogged) end(transaction);
}

void LockManager::expire(NodeTime time) {
  for (auto entry = transactions_.begin(); entry != transactions_.end();) {
    OpenTransaction& transaction = *entry->second;
    if (transaction.heard < time && transaction.phase < Phase::kLogged) {
      context_.env.reached("spanner.timed_out");
      end(transaction);
    }
    const bool is_forgotten = transaction.heard < time && transaction.phase == Phase::kEnded;
    entry = is_forgotten ? transactions_.erase(entry) : std::next(entry);
  }
}

}  // namespace seedbed::spanner
