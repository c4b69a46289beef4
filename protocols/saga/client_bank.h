// BankClient: runs transfers and withdrawals as sagas, and reads balances from each branch in turn.
// A read is therefore not a snapshot across branches.
#pragma once

#include <string>
#include <vector>

#include "protocols/parts/shop/places.h"
#include "protocols/saga/client.h"
#include "sim/workload/client.h"
#include "sim/world/env.h"

namespace seedbed::saga {

class BankClient final : public Client {
 public:
  BankClient(Env& env, Places places, Duration timeout)
      : env_(env),
        places_(std::move(places)),
        timeout_(timeout),
        customer_(env, places_.orchestrators, timeout) {}

  Response attempt(const Operation& what, uint64_t operation) override;
  bool retries_are_safe() const override { return true; }

 private:
  Response read_all(const std::vector<std::string>& accounts);
  // Blocks. Appends to `balances` those of `accounts` that `branch` holds. Returns false if the
  // branch has not answered by `deadline`.
  bool read_at(const std::string& branch, const std::vector<std::string>& accounts,
               NodeTime deadline, std::vector<Balance>& balances);

  Env& env_;
  Places places_;
  Duration timeout_;
  Customer customer_;
};

}  // namespace seedbed::saga
