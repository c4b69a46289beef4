// Reports a process's state to the pictures of the page. docs/reference/nodes.md lists the fields
// that they draw.
//
//   if (env.shows_state()) show_state(env, fmt::format(R"({{"owner":{}}})", shown_string(owner)));
#pragma once

#include <fmt/format.h>

#include <string>
#include <string_view>
#include <utility>

#include "sim/world/env.h"
#include "sim/world/state_report.pb.h"

namespace seedbed {

// Emits the JSON object `json` as a probe. Fields that it omits keep their values. Call this only
// if env.shows_state(), because a probe changes the run's hash.
inline void show_state(Env& env, std::string json) {
  world::ShownState shown;
  shown.set_json(std::move(json));
  env.probe(shown);
}

// Returns the first 40 of `bytes` as a JSON string. An unprintable byte reads as \xff.
inline std::string shown_string(std::string_view bytes) {
  constexpr size_t kMaxBytes = 40;
  std::string json = "\"";
  for (const char byte : bytes.substr(0, kMaxBytes)) {
    if (byte == '"' || byte == '\\') json += '\\';
    if (byte >= ' ' && byte <= '~') {
      json += byte;
    } else {
      json += fmt::format(R"(\\x{:02x})", static_cast<unsigned char>(byte));
    }
  }
  return json + (bytes.size() > kMaxBytes ? "...\"" : "\"");
}

}  // namespace seedbed
