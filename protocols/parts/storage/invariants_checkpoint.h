// Compares a checkpoint with the state that it must hold, without using the encoder: the checkpoint
// is decoded, and the two states are compared in memory. So a field that the encoder omits shows.
//
//   const std::string flaw = checkpoint_flaw(replay.behind(checkpoint.lsn), checkpoint.state);
//   if (!flaw.empty()) ...                  // "row 7 is absent, and should be c5.2"
#pragma once

#include <fmt/format.h>

#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace seedbed::storage {

// The first field, by name, in which two lists of names and values differ, as a phrase.
inline std::string field_difference(const std::vector<std::pair<std::string, std::string>>& due,
                                    const std::vector<std::pair<std::string, std::string>>& found) {
  struct Values {
    std::string due = "absent";
    std::string found = "absent";
  };
  std::map<std::string, Values> fields;
  for (const auto& [name, value] : due) fields[name].due = value.empty() ? "empty" : value;
  for (const auto& [name, value] : found) fields[name].found = value.empty() ? "empty" : value;
  for (const auto& [name, values] : fields) {
    if (values.due == values.found) continue;
    return fmt::format("{} is {}, and should be {}", name, values.found, values.due);
  }
  return "it decodes to another state";
}

// What is wrong with `checkpoint`, as a phrase; empty if it decodes to `due`. A State has
// restore(bytes) and operator==. If it has fields(), the phrase names the field that differs.
template <class State>
std::string checkpoint_flaw(const State& due, std::string_view checkpoint) {
  State restored;
  if (!restored.restore(checkpoint)) return "it cannot be decoded";
  if (restored == due) return {};
  if constexpr (requires { due.fields(); }) {
    return field_difference(due.fields(), restored.fields());
  } else {
    return field_difference({}, {});
  }
}

}  // namespace seedbed::storage
