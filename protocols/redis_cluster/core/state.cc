#include "protocols/redis_cluster/core/state.h"

#include <fmt/format.h>

#include "protocols/parts/machine/field_text.h"
#include "sim/core/join.h"

namespace seedbed::redis_cluster {

std::vector<std::pair<std::string, std::string>> State::fields() const {
  wire::Config decoded;
  (void)decoded.ParseFromString(config);
  std::vector<std::pair<std::string, std::string>> fields{
      {"the configuration", services::one_line_text(decoded)},
      {"the shard", fmt::to_string(data.shard())},
      {"the position", fmt::format("{}:{}", data.position().stream, data.position().offset)}};
  for (const auto& [slot, keys] : data.slots()) {
    for (const auto& [key, value] : keys) {
      fields.emplace_back("the key " + key, value.bytes);
      if (value.expires_at)
        fields.emplace_back("the expiry of " + key, fmt::to_string(*value.expires_at));
    }
  }
  for (const auto& [slot, open] : data.open_slots()) {
    const char* const move = open.is_importing ? "IMPORTING from" : "MIGRATING to";
    fields.emplace_back(fmt::format("slot {}", slot),
                        fmt::format("{} n{}", move, number(open.peer)));
    fields.emplace_back(fmt::format("the keys in doubt of slot {}", slot),
                        join_with(open.in_doubt, " "));
  }
  return fields;
}

}  // namespace seedbed::redis_cluster
