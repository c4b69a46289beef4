// Reads the balances of accounts from what the participants write to their disks.
#pragma once

#include "sim/run/account_view.h"

namespace seedbed::two_phase_commit {

// A balance changes when the record of the commit is durable. It knows nothing of groups, whose
// records are inside Raft's entries.
BalanceReader make_balance_reader();

}  // namespace seedbed::two_phase_commit
