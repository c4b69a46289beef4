#include "protocols/saga/spec_bank.h"

#include <functional>
#include <string>
#include <utility>

#include "protocols/saga/bank/places.h"
#include "protocols/saga/bank/transfer.h"
#include "protocols/saga/checks/bank.h"
#include "protocols/saga/checks/invariants.h"
#include "protocols/saga/client_bank.h"
#include "protocols/saga/spec_parts.h"
#include "protocols/saga/spec_servers.h"
#include "sim/run/standard_checks.h"

namespace seedbed::saga {
namespace {

DisksPtr disks_of_bank(const Setup& setup) {
  return setup.views->get<Disks>(places_of_bank(setup));
}
TransfersPtr transfers_of(const Setup& setup) {
  return setup.views->get<Transfers>(disks_of_bank(setup));
}

// Maps the payer's and the payee's role in a transfer to their branches.
Who branches_of(const Places& places) {
  return [branches = places.services.size()](const std::string& part, const std::string& input) {
    return branch_for(part, transfer_from(input).value_or(Transfer()), branches);
  };
}

// AddsUp for the branches' ledgers. An account that no other account covers must not be overdrawn.
std::unique_ptr<Checker> make_books_of_branches(const Setup& setup) {
  return make_adds_up(disks_of_bank(setup), [](const std::string& row) {
    const std::string account = row.substr(row.find('/') + 1);
    const bool alone = account.starts_with("a") || account.starts_with("joint");
    return alone ? -opening_balance(account) : INT64_MIN;
  });
}

// Money in transit between two branches excuses some findings of these checks.
CheckSpec excused_in_transit(std::string_view name, decltype(&make_sum_excused) excuse) {
  return standard_check(name, [excuse](const Setup& setup, const MakeChecker& make) {
    return excuse(make(), transfers_of(setup));
  });
}

}  // namespace

Places places_of_bank(const Setup& setup) {
  return places_of_bank(setup.servers, options_of(setup).orchestrators());
}

std::unique_ptr<Process> make_bank_process(Env& env, const Setup& setup) {
  const Places places = places_of_bank(setup);
  if (!places.is_orchestrator(env.self())) return make_service(env, setup, branch());
  return make_orchestrator(env, setup, places, transfer_saga(), branches_of(places));
}

std::unique_ptr<Client> make_bank_client(Env& env, const Setup& setup) {
  const auto timeout = std::chrono::milliseconds(options_of(setup).request_timeout_ms());
  return std::make_unique<BankClient>(env, places_of_bank(setup), timeout);
}

std::vector<CheckSpec> checks_of_bank() {
  return {
      checks_by_disks({"EachStepOnce"}, disks_of_bank).front(),
      {"AddsUp", "", Evidence::kWorld, make_books_of_branches},
      {"InTransit", "money that is in no account belongs to a pending transfer", Evidence::kWorld,
       [](const Setup& setup) { return make_in_transit(transfers_of(setup)); }},
      {"BalancesCurrent", "a balance that a client reads is the balance at some time of that read",
       Evidence::kWorld,
       [](const Setup& setup) { return make_balances_current(transfers_of(setup)); }},
      excused_in_transit("Conservation", make_sum_excused),
      // The accounts of these two checks are at one branch.
      standard_check("NoNegative"),
      standard_check("Backing"),
      excused_in_transit("PaidOnce", make_isolation_excused),
      {"Covered", "a transfer is refused if and only if its accounts hold too little",
       Evidence::kWorld, [](const Setup& setup) { return make_covered(transfers_of(setup)); }},
  };
}

}  // namespace seedbed::saga
