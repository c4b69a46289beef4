// A transfer between two accounts of a bank whose branches commit independently, and its saga:
//
//   reserve ──── book        the payer's branch debits the money; the payee's branch credits it
//
// Once the money is reserved, the transfer will complete, however long the payee's branch is
// unavailable. Until it is booked, the money is in transit and in neither account. The rows are:
//
//   money/a1 (the change since the opening balance), money/clearing (in transit)
//
// A withdrawal is a transfer to a cash machine.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/parts/services/desk.h"
#include "protocols/parts/shop/definition.h"

namespace seedbed::saga {

// The reason for refusing a transfer.
inline constexpr std::string_view kTooLittle = "too little money";
// Rows of a branch.
inline constexpr std::string_view kClearing = "money/clearing";
std::string account_row(std::string_view account);

struct Transfer {
  std::string from;
  std::string to;
  int64_t amount = 0;
  std::vector<std::string> cover;  // accounts whose sum must cover `amount`, including `from`
  int64_t opening = 0;             // the sum of their opening balances

  bool operator==(const Transfer&) const = default;
};
std::string encode(const Transfer& transfer);
std::optional<Transfer> transfer_from(std::string_view bytes);

Definition transfer_saga();
// The actions of a branch.
services::Actions branch();

// Returns the name of a branch: "branch2". Branches count from 1.
std::string branch_name(size_t number);
// Returns the branch, out of `branches`, that holds `account`. Accounts with the same number belong
// to one customer and are at one branch, because only a single service can enforce an invariant
// over several rows.
std::string branch_of(std::string_view account, size_t branches);
// Returns the branch that plays the role `part`, payer or payee, in `transfer`.
std::string branch_for(std::string_view part, const Transfer& transfer, size_t branches);
// Returns the name of the cash machine for withdrawals from `account`.
std::string machine_at(std::string_view account);

}  // namespace seedbed::saga
