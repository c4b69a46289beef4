#include "protocols/primary_backup/store.h"

#include <fmt/format.h>

#include "protocols/parts/storage/describe_value.h"
#include "sim/core/check.h"

namespace seedbed::primary_backup {

Store::Store(const Rules& rules)
    : table_(movable::everything(),
             {.overwrites = rules.executes(/*has_value=*/true),
              .answers_from_table = rules.answers_from_table(/*stands_there=*/true),
              .saves_status = rules.saves_status()}) {}

Outcome Store::apply(const EntryId& id, const Command& command) {
  CHECK(id.index == applied_.index + 1);
  applied_ = id;
  return table_.apply(command);
}

bool Store::restore(const EntryId& applied, std::string_view data) {
  if (!table_.restore(data)) return false;
  applied_ = applied;
  return true;
}

void Store::describe(StateFields& fields) const {
  // An index determines the state only together with its epoch.
  fields.at(fmt::format("store of epoch {}", number(applied_.epoch)), applied_.index);
  for (const auto& [key, value] : table_.store().values()) {
    fields.add("key " + storage::describe_value(key), storage::describe_value(value));
  }
  for (const auto& [client, answer] : table_.store().answers()) {
    fields.add(fmt::format("the last operation of c{}", client),
               fmt::format("number {} ({})", answer.sequence,
                           answer.status == Status::kMismatch ? "mismatch" : "done"));
  }
}

void Store::describe_change(const Command& command, StateFields& fields) const {
  fields.at("changed keys", applied_.index);
  const std::string* value = table_.store().value(command.key);
  fields.add("key " + storage::describe_value(command.key),
             value ? storage::describe_value(*value) : "absent");
}

}  // namespace seedbed::primary_backup
