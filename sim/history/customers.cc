#include "sim/history/customers.h"

#include <fmt/format.h>

#include <utility>

namespace seedbed {

OnDelete on_delete(std::string_view row) {
  if (row.starts_with("order")) return OnDelete::kRestrict;
  return row.starts_with("cart") ? OnDelete::kCascade : OnDelete::kSetNull;
}

bool is_customer(std::string_view key) { return key.starts_with("customer"); }

Tables::Tables(uint64_t count) {
  for (uint64_t i = 1; i <= count; ++i) {
    customers.push_back(fmt::format("customer{}", i));
    addresses.push_back(fmt::format("mail{}", i));
    for (const char* table : {"order", "cart", "review"}) {
      rows.push_back(fmt::format("{}{}", table, i));
    }
  }
}

Operation claim(std::string customer, std::string address) {
  return {
      .function = std::string(kClaim), .key = std::move(customer), .argument = std::move(address)};
}

Operation refer(std::string row, std::string customer) {
  return {.function = std::string(kRefer), .key = std::move(row), .argument = std::move(customer)};
}

Operation delete_customer(std::string customer, std::vector<std::string> rows) {
  return {.function = std::string(kDeleteCustomer),
          .key = std::move(customer),
          .accounts = std::move(rows)};
}

Response refused_by(std::string what) { return Response::found(std::move(what)); }

std::optional<std::string> refusal(const Operation& question, const Response& answer) {
  const std::string& function = question.function;
  const bool may_be = function == kClaim || function == kRefer || function == kDeleteCustomer;
  return may_be && answer.ok() ? answer.output : std::nullopt;
}

}  // namespace seedbed
