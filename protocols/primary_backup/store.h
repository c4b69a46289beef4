// Store: the service's state, and how far the log has been applied to it.
//
//   Store store(rules);
//   Outcome outcome = store.apply({7, Epoch{2}}, command);      // the same on every replica
//
// The state is a map and the table of what was answered: protocols/parts/idempotent. A migration
// can move it to another store: protocols/parts/movable.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "protocols/parts/idempotent/store.h"
#include "protocols/parts/movable/table.h"
#include "protocols/primary_backup/rules.h"
#include "protocols/primary_backup/types.h"
#include "sim/core/hash.h"
#include "sim/world/state_fields.h"

namespace seedbed::primary_backup {

using idempotent::Command;
using idempotent::decode_command;
using idempotent::encode;
using idempotent::Function;  // kNothing: the first entry of an epoch
using idempotent::Outcome;
using idempotent::Status;

class Store {
 public:
  explicit Store(const Rules& rules);

  // Applies the entry behind the last one.
  Outcome apply(const EntryId& id, const Command& command);
  // The last entry that was applied.
  const EntryId& applied() const { return applied_; }

  // As idempotent::Store has them.
  const std::string* value(const std::string& key) const { return table_.store().value(key); }
  std::optional<Status> answered(uint64_t client, uint64_t sequence) const {
    return table_.store().answered(client, sequence);
  }
  std::string data() const { return table_.data(); }
  uint64_t hash() const { return hash_bytes(data()); }
  const movable::Table& table() const { return table_; }

  // False, and nothing changes, if no store has made these bytes.
  bool restore(const EntryId& applied, std::string_view data);

  // Describes the whole state from memory, for the check Recovered.
  void describe(StateFields& fields) const;
  // Describes the key that `command`, the last one applied, writes. Reports of divergence use this.
  void describe_change(const Command& command, StateFields& fields) const;

 private:
  movable::Table table_;
  EntryId applied_;
};

}  // namespace seedbed::primary_backup
