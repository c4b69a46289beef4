// Translates Jepsen's bank operations for the bank models: a transfer has two accounts and an
// amount, and a read has each account's balance.
//
//   if (speaks_of_accounts(parts)) const auto note = open_bank(&parts);
#pragma once

#include <optional>
#include <string>

#include "sim/history/history.h"

namespace seedbed {

// Whether the history has only transfers and reads that returned maps.
bool speaks_of_accounts(const HistoryParts& parts);

// Translates `parts` and returns a note on what was inferred, possibly empty. Returns nullopt and
// changes nothing if the history is not a supported bank. Unless an initial value is given, it
// becomes the total that most reads returned.
std::optional<std::string> open_bank(HistoryParts* parts);

}  // namespace seedbed
