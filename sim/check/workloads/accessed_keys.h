// The data that an operation reads or writes, under the names that findings use (Contrast::keys).
//
//   keys_accessed(history, entry)      // of pay(a1,a2,30): a1, a2, fees
#pragma once

#include <string>
#include <vector>

#include "sim/history/history.h"

namespace seedbed {

// Sorted, each once. Keys that only the stored data determines, such as the former address of a
// customer, are not included.
std::vector<std::string> keys_accessed(const History& history, const Entry& entry);

}  // namespace seedbed
