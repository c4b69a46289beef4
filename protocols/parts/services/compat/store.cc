#include "protocols/parts/services/compat/store.h"

#include <utility>

namespace seedbed::services {

bool Store::take(uint8_t type, std::string_view payload) {
  TransactionView transaction;
  if (type != kTransaction || !decode(payload, transaction)) return false;
  const uint64_t before = published();
  packed_.take(transaction);
  if (!transaction.key.empty()) inbox_[std::string(transaction.key)] = transaction.entry.copy();
  for (const auto& [name, value] : transaction.rows) {
    if (value == 0) {
      rows_.erase(std::string(name));
    } else {
      rows_[std::string(name)] = value;
    }
  }
  for (const EventView& event : transaction.heard) heard_[std::string(event.key)] = event.body;
  for (const auto& [number, event] : transaction.told) told_[number] = event.copy();
  if (published() > before) told_.erase(told_.begin(), told_.upper_bound(published()));
  return true;
}

bool Store::restore(std::string_view bytes) {
  Store found;
  if (!found.packed_.restore(bytes)) return false;
  for (const auto& [name, value] : found.packed_.rows()) found.rows_.emplace(name, value);
  for (const auto& [key, entry] : found.packed_.inbox()) found.inbox_.emplace(key, entry.copy());
  for (const auto& [key, body] : found.packed_.heard()) found.heard_.emplace(key, body);
  for (const auto& [number, event] : found.packed_.told()) found.told_[number] = event.copy();
  *this = std::move(found);
  return true;
}

}  // namespace seedbed::services
