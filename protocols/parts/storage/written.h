// Describes the records that a write to a log has made durable, for reports.
//
//   if (event.kind == EventKind::kDurable) {
//     return storage::written(event, [](uint8_t type, std::string_view payload) {
//       return type == kVote ? "votes YES" : "";
//     });
//   }
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "sim/core/event.h"

namespace seedbed::storage {

// Formats the first few records of a `durable` event, omitting those whose description is empty.
// Returns "" if the write is not a batch of records, such as a new file or a checkpoint.
std::string written(
    const TraceEvent& event,
    const std::function<std::string(uint8_t type, std::string_view payload)>& in_words);

}  // namespace seedbed::storage
