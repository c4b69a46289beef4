#include "protocols/saga/bank/transfer.h"

#include <fmt/format.h>

#include "sim/core/codec.h"

namespace seedbed::saga {
namespace {

using services::Answer;
using services::Draft;
using services::Request;

constexpr std::string_view kPayer = "the payer's branch";
constexpr std::string_view kPayee = "the payee's branch";

// Returns an empty transfer for a malformed input, which no orchestrator sends.
Transfer transfer_of(const Request& request) {
  return transfer_from(request.input).value_or(Transfer());
}

std::string clearing() { return std::string(kClearing); }

// The number at the end of an account's name; empty if it has none.
std::string_view number_of(std::string_view account) {
  return account.substr(account.find_last_not_of("0123456789") + 1);
}

}  // namespace

std::string account_row(std::string_view account) { return fmt::format("money/{}", account); }

std::string encode(const Transfer& transfer) { return WideCodec::encode(transfer); }

std::optional<Transfer> transfer_from(std::string_view bytes) {
  std::optional<Transfer> transfer = WideCodec::decode<Transfer>(bytes);
  if (transfer && transfer->amount <= 0) transfer.reset();
  return transfer;
}

Definition transfer_saga() {
  return Definition("transfer")
      .compensatable("reserve", {.by = kPayer})
      .retriable("book", {.by = kPayee, .after = {"reserve"}});
}

services::Actions branch() {
  const auto reserve = [](const Request& request, Draft& rows) {
    const Transfer transfer = transfer_of(request);
    int64_t covered = transfer.opening;
    for (const std::string& account : transfer.cover) covered += rows.at(account_row(account));
    if (covered < transfer.amount) return Answer::refuse(std::string(kTooLittle));
    rows.move(account_row(transfer.from), clearing(), transfer.amount);
    return Answer::done();
  };
  const auto release = [](const Request& request, Draft& rows) {
    const Transfer transfer = transfer_of(request);
    rows.move(clearing(), account_row(transfer.from), transfer.amount);
  };
  const auto book = [](const Request& request, Draft& rows) {
    const Transfer transfer = transfer_of(request);
    rows.move(clearing(), account_row(transfer.to), transfer.amount);
    return Answer::done();
  };
  return {{"reserve", {.perform = reserve, .undo = release}}, {"book", {.perform = book}}};
}

std::string branch_name(size_t number) { return fmt::format("branch{}", number); }

std::string branch_of(std::string_view account, size_t branches) {
  size_t number = 0;
  for (const char digit : number_of(account)) {
    number = (number * 10 + static_cast<size_t>(digit - '0')) % branches;
  }
  return branch_name(number + 1);
}

std::string branch_for(std::string_view part, const Transfer& transfer, size_t branches) {
  return branch_of(part == kPayer ? transfer.from : transfer.to, branches);
}

std::string machine_at(std::string_view account) {
  return fmt::format("machine{}", number_of(account));
}

}  // namespace seedbed::saga
