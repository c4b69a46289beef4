#include "protocols/saga/client_bank.h"

#include <algorithm>
#include <utility>

#include "protocols/parts/services/calls.h"
#include "protocols/parts/services/services.pb.h"
#include "protocols/saga/bank/transfer.h"

namespace seedbed::saga {
namespace {

constexpr Site kReadJitter("saga.read.jitter", ChoiceClass::kAmbient);

Transfer transfer_for(const Operation& what) {
  const bool pays = what.function == kWithdraw;
  Transfer transfer{.from = what.key,
                    .to = pays ? machine_at(what.key) : what.argument,
                    .amount = what.amount,
                    .cover = pays ? what.accounts : std::vector{what.key}};
  transfer.opening = opening_balance(transfer.cover);
  return transfer;
}

}  // namespace

Response BankClient::attempt(const Operation& what, uint64_t operation) {
  if (what.function == kReadAll) return read_all(what.accounts);
  const auto answer = customer_.settle(operation, encode(transfer_for(what)), false);
  switch (answer.fate()) {
    case wire::FATE_COMPLETES: return Response::done();
    case wire::FATE_TURNED:
      return answer.why() == kTooLittle ? Response::insufficient() : Response::fail(answer.why());
    case wire::FATE_FORGOTTEN: return Response::info("a later transfer has taken its place");
    default: return Response::info("no answer in time");
  }
}

Response BankClient::read_all(const std::vector<std::string>& accounts) {
  const NodeTime deadline = env_.now() + timeout_;
  std::vector<Balance> balances;
  for (const auto& [branch, node] : places_.services) {
    if (!read_at(branch, accounts, deadline, balances)) return Response::after(Error::kTimeout);
  }
  return Response::balances_are(std::move(balances));
}

bool BankClient::read_at(const std::string& branch, const std::vector<std::string>& accounts,
                         NodeTime deadline, std::vector<Balance>& balances) {
  std::vector<std::string> there;
  std::copy_if(accounts.begin(), accounts.end(), std::back_inserter(there),
               [&](const std::string& account) {
                 return branch_of(account, places_.services.size()) == branch;
               });
  if (there.empty()) return true;
  const auto answer = services::call_until<services::wire::Read>(
      env_, kReadJitter, {places_.services.at(branch), deadline}, [&](uint64_t) {
        services::wire::Read::Request request;
        for (const std::string& account : there) request.add_rows(account_row(account));
        return request;
      });
  if (!answer) return false;
  for (const std::string& account : there) {
    const auto row =
        std::find_if(answer->rows().begin(), answer->rows().end(),
                     [&](const auto& one) { return one.name() == account_row(account); });
    if (row == answer->rows().end()) return false;
    balances.push_back({.account = account, .amount = opening_balance(account) + row->value()});
  }
  return true;
}

}  // namespace seedbed::saga
