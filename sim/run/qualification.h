// What a report says below its verdict about a probe that qualifies it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/run/evidence/probe_codec.h"
#include "sim/run/protocol.h"

namespace seedbed {

// The meaning of `probe`, if it qualifies verdicts and is among those `reached`. A probe may be
// counted for each of its details apart. These follow, with their counts.
inline std::optional<std::string> qualification(
    const ProbeSpec& probe, const std::vector<std::pair<std::string, uint64_t>>& reached) {
  std::optional<std::string> sentence;
  for (const auto& [name, count] : reached) {
    const std::optional<std::string_view> detail = detail_in(name, probe.name);
    if (!probe.qualifies_verdict || count == 0 || (!detail && name != probe.name)) continue;
    sentence = sentence ? *sentence + "," : probe.meaning;
    if (!detail) continue;
    *sentence += " " + std::string(*detail);
    if (count > 1) *sentence += " (" + std::to_string(count) + " times)";
  }
  return sentence;
}

}  // namespace seedbed
