// The marker for a malformed read of all balances.
#pragma once

#include <string_view>

namespace seedbed {

// The output of a read begins with this prefix if it found an account without a numeric balance, or
// an unknown account. A description follows the prefix.
inline constexpr std::string_view kWrongAccounts = "wrong accounts: ";

}  // namespace seedbed
