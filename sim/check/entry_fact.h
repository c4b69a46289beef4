// Converts an operation to a Fact for a checker's report.
#pragma once

#include <string>
#include <utility>

#include "sim/check/checker.h"
#include "sim/history/history.h"

namespace seedbed {

// A fact dated at the operation's return, or at its invocation if it never returned.
inline Fact entry_fact(const Entry& entry, std::string text) {
  const bool returned = entry.returned != kNoEvent;
  return {.event = returned ? entry.returned : entry.invoked,
          .time = returned ? entry.returned_at : entry.invoked_at,
          .node = entry.client,
          .text = std::move(text)};
}

// As above, with the request and response as its text.
inline Fact entry_fact(const Entry& entry) {
  return entry_fact(entry,
                    to_string(entry.operation) + ' ' + describe(entry.operation, entry.response));
}

}  // namespace seedbed
