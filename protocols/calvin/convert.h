// Conversions between the types of core/types.h and their protobuf messages.
#pragma once

#include <optional>
#include <string>

#include "protocols/calvin/calvin.pb.h"
#include "protocols/calvin/core/types.h"

namespace seedbed::calvin {

inline void to_wire(const TxnId& id, wire::TxnId* message) {
  message->set_epoch(id.epoch);
  message->set_partition(number(id.partition));
  message->set_index(id.index);
}

inline TxnId from_wire(const wire::TxnId& message) {
  return {.epoch = message.epoch(),
          .partition = Partition{message.partition()},
          .index = message.index()};
}

inline void add_value(const std::string& key, const Value& value, wire::Value* message) {
  message->set_key(key);
  message->set_present(value.has_value());
  if (value) message->set_value(*value);
}

template <class Messages>
Values values_in(const Messages& messages) {
  Values values;
  for (const wire::Value& value : messages) {
    values.emplace_hint(values.end(), value.key(),
                        value.present() ? Value(value.value()) : std::nullopt);
  }
  return values;
}

}  // namespace seedbed::calvin
