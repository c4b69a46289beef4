// What the bank promises whose transfers are sagas, and what excuses the checks of histories
// (sim/check/transactions/bank.h) that ask for more.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "protocols/saga/checks/transfers.h"
#include "sim/check/checker.h"
#include "sim/check/excused.h"

namespace seedbed::saga {

// InTransit: whatever is on no account is on its way, by a transfer that is not over. Evaluates
// transactions.
std::unique_ptr<Checker> make_in_transit(TransfersPtr transfers);
// BalancesCurrent: what a client reads was on that account while it read. Evaluates balances.
std::unique_ptr<Checker> make_balances_current(TransfersPtr transfers);
// Covered: a branch reserves a transfer if and only if its covering accounts hold the amount.
// Evaluates transactions.
std::unique_ptr<Checker> make_covered(TransfersPtr transfers);

// The weakness SAGA-W1 as an excuse for `broken`, a finding about one of `reads`. It applies if
// each balance of that read is current, and during the read money was on its way from or to an
// account of the finding (Contrast::keys; without keys, any account of the read).
std::optional<Excuse> in_flight_excuse(const CheckResult& broken,
                                       const std::vector<BalancesRead>& reads,
                                       const std::vector<Journey>& journeys);

// `inner` asks for balances that are those of one moment. in_flight_excuse() classifies each of its
// findings.
std::unique_ptr<Checker> make_isolation_excused(std::unique_ptr<Checker> inner,
                                                TransfersPtr transfers);

// The same for a check of the sum of all accounts of a read. The branches' disks confirm each
// single balance, so the check's guess at the accounts that are to blame is not needed.
std::unique_ptr<Checker> make_sum_excused(std::unique_ptr<Checker> inner, TransfersPtr transfers);

}  // namespace seedbed::saga
