// How checkers name times, nodes and clients in their sentences, so that all of them do it alike.
#pragma once

#include <fmt/format.h>

#include <string>
#include <string_view>

#include "sim/core/ids.h"
#include "sim/core/time.h"

namespace seedbed {

// "1.204s": since the start of the run, rounded down to milliseconds. Less than one is "0.4us".
inline std::string seconds(Time time) {
  if (time > kStart && nanoseconds(time) < 1'000'000) {
    std::string text = fmt::format("{}.{:03}", nanoseconds(time) / 1000, nanoseconds(time) % 1000);
    while (text.ends_with('0')) text.pop_back();
    if (text.ends_with('.')) text.pop_back();
    return text + "us";
  }
  const int64_t milliseconds = nanoseconds(time) / 1'000'000;
  return fmt::format("{}.{:03}s", milliseconds / 1000, milliseconds % 1000);
}

// "n3": a server. "c7": a client. The number is that of the node.
inline std::string server_name(NodeId node) { return fmt::format("n{}", number(node)); }
inline std::string client_name(NodeId node) { return fmt::format("c{}", number(node)); }

// "a get", "an append".
inline std::string with_article(std::string_view noun) {
  const bool vowel = std::string_view("aeiou").find(noun.substr(0, 1)) != std::string_view::npos;
  return fmt::format("{} {}", vowel && !noun.empty() ? "an" : "a", noun);
}

}  // namespace seedbed
