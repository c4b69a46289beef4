// What a write to a log's file has made durable, in words: for those who read a run.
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

// Of a `durable` event: its records in the owner's words, the first few; what has none is left out.
// Empty if the write was no batch of records, such as a new file or a checkpoint.
std::string written(
    const TraceEvent& event,
    const std::function<std::string(uint8_t type, std::string_view payload)>& in_words);

}  // namespace seedbed::storage
